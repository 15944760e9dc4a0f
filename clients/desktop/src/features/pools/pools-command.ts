// Implements `rockpool pools`, which changes pools and lists the pools that other commands accept for --to and --from.

import { type CommandContext, command, UsageError } from '@rockpool/cli';
import { countInWords } from '@rockpool/client-core/for-commands';
import { INVITE_DAYS_MAX, INVITE_USES_MAX } from '@rockpool/protocol/limits';
import { AGENT } from '../../agent/agent-requests.ts';
import { choose, OTHER_WORDS, shortId } from '../../agent/choose.ts';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { Named } from '../../agent/pool-events.ts';
import type { PoolMembers, PoolSummary } from '../../agent/pool-facts.ts';
import { askPerson } from '../../cli/ask-person.ts';
import { dayAndTime, localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import {
  AGENT_OPTIONS,
  type AgentOptions,
  EXIT_CODES,
  poolOf,
  withAgent,
} from '../../cli/with-agent.ts';
import { otherMember } from '../../library/choices.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { appPassActions } from '../apps/app-pass-actions.ts';
import { backupAction } from '../backup/backup-action.ts';
import { mailboxAction } from '../mailbox/mailbox-action.ts';
import { MAILBOX } from '../mailbox/requests.ts';
import { DATE_FORM, parseUntil } from '../paid-access/access-end.ts';
import { extend, PAID_ACCESS } from '../paid-access/requests.ts';
import { connectionRow, faultInWords, leavingWarnings } from './pool-words.ts';
import { POOLS } from './requests.ts';

export const poolsCommand = command({
  name: 'pools',
  summary:
    'lists your pools, for --to and --from; invites and removes people; starts private chats',
  forms: [
    '[--json]',
    'new NAME [--no-keep] [--on-server]',
    'keep POOL [--on-server]',
    'drop POOL',
    'mailbox POOL [on|off]',
    'backup POOL [on|off|repair]',
    'join LINK',
    'show POOL',
    'leave POOL [--yes]',
    'rename POOL NAME',
    'chat POOL PERSON',
    'invite POOL [--people] [--days] [--until]',
    'extend POOL PERSON|INVITE --until',
    'withdraw POOL INVITE',
    'remove POOL PERSON [--keep-invites] [--with-messages]',
    'silence|unsilence POOL PERSON',
    'owner|member POOL PERSON',
    'dismiss POOL PERSON',
    'app-pass POOL [--origin] [--days]',
    'app-passes',
    'end-app-pass PASS',
  ],
  terms: {
    show: 'lists the members, how their devices are connected, and the open invites',
    'keep, drop': 'says whether your always-on devices take part in a pool; at first they do',
    mailbox:
      'shows whether messages wait on the server, which cannot read them; an owner turns that on, or off, which deletes what waits; POOL can be me',
    backup:
      'shows whether the server keeps the history, which it cannot read; an owner turns that on or off, or undoes what a stolen device has taken out; POOL can be me',
    leave:
      'ends your membership, and erases the pool from your devices; it first asks if something would be lost',
    chat: 'prints the id of your private chat with a member, for --to; if the chat is new, they learn of it with your first message',
    invite: 'prints a link with which one person can join, or N people',
    extend: 'changes the --until of an invite, or of the one with which a person came',
    withdraw: 'makes an open invite useless',
    remove: 'ends a membership and withdraws the open invites; what the person wrote stays',
    'silence, unsilence': 'says whether a member only reads, votes, and whispers to owners',
    'owner, member': 'says whether a member can invite and remove people',
    dismiss: 'hides the reports that a device of this person has broken the rules',
    'app-pass': 'prints a secret with which a program uses rockpool/room in this pool',
    'app-passes': 'lists the passes that this device has made',
    'end-app-pass': 'makes one of them useless',
    'POOL, PERSON': 'a name, or the beginning of a name or id',
  },
  options: {
    'no-keep': { help: 'your always-on devices do not take part in the new pool' },
    'on-server': {
      help: 'invites the always-on device of whoever runs the server, if there is one: it becomes a member, and can read everything that it keeps',
    },
    people: { value: 'N', help: 'how many people the link admits (default: 1)' },
    days: {
      value: 'N',
      help: 'how many days the link or pass works, up to 30 (default: 7 for a link, 30 for a pass)',
    },
    origin: {
      value: 'URL',
      help: 'the program meets the pages of this app (default: only other programs)',
    },
    until: {
      value: 'DATE',
      help: 'this agent removes whoever came with the link after that day, such as 2027-06-30, or at that time',
    },
    'keep-invites': {
      help: 'keep the open invites, with which the person could come back; those of owners always end',
    },
    'with-messages': { help: 'also delete the texts and files of the person, for everybody' },
    yes: { help: 'leave without asking, even if something would be lost' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { terminal, options, positionals } = context;
    const [word, ...given] = positionals;
    if (word === undefined) return listPools(context, options);
    const action = POOL_ACTIONS[word];
    if (action === undefined) {
      throw new UsageError(`rockpool pools takes ${Object.keys(POOL_ACTIONS).join(', ')}`);
    }
    const needed = action.takes.filter((name) => !name.startsWith('['));
    if (given.length < needed.length || given.length > action.takes.length) {
      throw new UsageError(
        `rockpool pools ${word} takes ${action.takes.join(' ') || 'no arguments'}`,
      );
    }
    const run = action.prepare(given, options);
    return withAgent(context, options, ({ agent, server, signal }) =>
      run({ agent, server, signal, terminal }),
    );
  },
});

function listPools(context: CommandContext, options: PoolOptions): Promise<number> {
  const { terminal } = context;
  return withAgent(context, options, async ({ agent }) => {
    const pools = await agent.request(AGENT.pools, {});
    if (options.json === true) {
      for (const pool of pools) terminal.out(jsonLine({ event: 'pool', ...pool }));
    } else if (pools.length === 0) {
      terminal.error('You have no pools yet. Make one: rockpool pools new NAME');
    } else {
      terminal.out(poolTable(pools));
      for (const pool of pools) {
        for (const report of pool.reports ?? []) terminal.error(faultInWords(pool, report));
      }
    }
  });
}

export function poolTable(pools: readonly PoolSummary[]): string {
  const hasKept = pools.some(({ kept }) => kept !== undefined);
  const anyMailbox = pools.some(({ hasMailbox }) => hasMailbox);
  const rows = pools.map(({ id, name, members, online, kept, hasMailbox }) => {
    return [
      name,
      shortId(id),
      String(members),
      String(online),
      ...(hasKept ? [kept ? 'yes' : 'no'] : []),
      ...(anyMailbox ? [hasMailbox ? 'on' : 'off'] : []),
    ];
  });
  return textTable(
    [
      'pool',
      'id',
      'people',
      'online',
      ...(hasKept ? ['kept'] : []),
      ...(anyMailbox ? ['mailbox'] : []),
    ],
    rows,
  );
}

interface PoolOptions extends AgentOptions {
  readonly people?: string | undefined;
  readonly days?: string | undefined;
  readonly origin?: string | undefined;
  readonly until?: string | undefined;
  readonly 'no-keep'?: boolean | undefined;
  readonly 'on-server'?: boolean | undefined;
  readonly 'keep-invites'?: boolean | undefined;
  readonly 'with-messages'?: boolean | undefined;
  readonly yes?: boolean | undefined;
}

interface ActionContext {
  readonly agent: AgentConnection;
  /** This is the origin of the account's server. */
  readonly server: string | undefined;
  readonly terminal: CommandContext['terminal'];
  readonly signal: AbortSignal;
}

interface PoolAction {
  /** Lists the names of the action's arguments. A name in brackets is optional. */
  readonly takes: readonly string[];
  /** Returns the function that runs the action against the agent. Throws UsageError if the arguments are wrong. */
  prepare(given: readonly string[], options: PoolOptions): (use: ActionContext) => Promise<void>;
}

const REPORTED_WORDS = {
  ...OTHER_WORDS,
  none: 'this pool has no reports',
  all: 'there are reports about ',
};

/** Builds an action whose first argument names a pool. */
function inPool(
  takes: readonly string[],
  run: (
    use: ActionContext,
    pool: PoolSummary,
    other: string,
    options: PoolOptions,
  ) => Promise<void>,
): PoolAction {
  return {
    takes: ['POOL', ...takes],
    prepare([choice = '', other = ''], options) {
      return async (use) => run(use, await poolOf(use.agent, choice), other, options);
    },
  };
}

const POOL_ACTIONS: Readonly<Record<string, PoolAction | undefined>> = {
  new: {
    takes: ['NAME'],
    prepare([name = ''], options) {
      return async (use) => {
        const { poolId: id } = await use.agent.request(POOLS.newPool, { name });
        report(use, options, { event: 'pool', id, name }, 'The pool is ready. You are its owner.');
        if (options['no-keep'] === true) await setKept(use, { id, name }, false, options);
        if (options['on-server'] === true) await keepOnServer(use, { id, name }, options);
        else if (options.json !== true && !(await mentionMailbox(use, id)))
          await mentionServerAlwaysOnDevice(use, id);
      };
    },
  },
  keep: inPool([], (use, pool, _, options) =>
    options['on-server'] === true
      ? keepOnServer(use, pool, options)
      : setKept(use, pool, true, options),
  ),
  drop: inPool([], (use, pool, _, options) => setKept(use, pool, false, options)),
  mailbox: mailboxAction,
  backup: backupAction,
  ...appPassActions,
  join: {
    takes: ['LINK'],
    prepare([link = ''], options) {
      return async (use) => {
        const invite = await inviteOf(link, use.server);
        const { poolId: pool } = await use.agent.request(POOLS.join, { invite });
        const text = 'You are a member now. Its name and messages come from the other members.';
        report(use, options, { event: 'joined', id: pool }, text);
      };
    },
  },
  show: inPool([], async (use, pool, _, options) => {
    const { role, members, invites } = await membersOf(use, pool);
    const { id, name, reports } = pool;
    const ends = await use.agent.request(PAID_ACCESS.accessEnds, { pool: id });
    const untilOf = (invite = '') => ends.find((it) => it.invite === invite)?.untilMs;
    if (options.json === true) {
      return use.terminal.out(
        jsonLine({
          event: 'members',
          pool: { id, name },
          role,
          members,
          invites,
          reports,
          ...(ends.length > 0 && { ends }),
        }),
      );
    }
    const people = members.map((member) => {
      const away = member.isDeleted ? 'account deleted' : 'offline';
      const state = member.isMe ? 'you' : member.online ? 'online' : away;
      const untilMs = member.role === 'member' ? untilOf(member.invite) : undefined;
      const until = untilMs ? `, until ${localTime(untilMs)}` : '';
      return [
        member.name,
        shortId(member.id),
        member.isSilenced ? 'silenced' : member.role,
        state + until,
      ];
    });
    use.terminal.out(textTable(['member', 'id', 'role', ''], people));
    const paths = members.flatMap(({ connections = [] }) => connections.map(connectionRow));
    if (paths.length > 0) use.terminal.out(`\n${textTable(['device', 'path'], paths)}`);
    for (const it of reports ?? []) use.terminal.error(faultInWords(pool, it));
    if (invites.length === 0) return;
    const open = invites.map(({ id: invite, usesLeft, expiryMs }) => {
      return [shortId(invite), String(usesLeft), dayAndTime(expiryMs)];
    });
    use.terminal.out(`\n${textTable(['open invite', 'people left', 'ends'], open)}`);
  }),
  rename: inPool(['NAME'], async (use, { id, name: before }, name, options) => {
    await use.agent.request(POOLS.renamePool, { pool: id, name });
    report(use, options, { event: 'pool', id, name }, `${before} is now called ${name}.`);
  }),
  chat: inPool(['PERSON'], async ({ agent, terminal }, pool, choice, options) => {
    const user = await otherMember(agent, pool, choice);
    const { poolId } = await agent.request(POOLS.startChat, { pool: pool.id, user });
    const { id, name } = await poolOf(agent, poolId);
    if (options.json === true) return terminal.out(jsonLine({ event: 'chat', id, name }));
    terminal.out(id);
    terminal.error(plainLine(`To write to ${name}: rockpool say TEXT --to ${shortId(id)}`));
  }),
  invite: {
    takes: ['POOL'],
    prepare([choice = ''], options) {
      const uses = readCount('people', options.people, INVITE_USES_MAX) ?? 1;
      const days = readCount('days', options.days, INVITE_DAYS_MAX);
      const untilMs = options.until === undefined ? undefined : readUntil(options.until);
      if (untilMs && untilMs <= Date.now()) throw new UsageError('--until is in the past');
      return async ({ agent, terminal }) => {
        const { id, name } = await poolOf(agent, choice);
        const invite = await agent.request(POOLS.invite, { pool: id, uses, ...(days && { days }) });
        const { link, expiryMs } = invite;
        if (untilMs)
          await agent.request(PAID_ACCESS.setAccessEnd, { pool: id, invite: invite.id, untilMs });
        if (options.json === true) {
          return terminal.out(
            jsonLine({
              event: 'invited',
              pool: { id, name },
              ...invite,
              uses,
              ...(untilMs && { untilMs }),
            }),
          );
        }
        terminal.out(link);
        const people = countInWords(uses, 'person', 'people');
        terminal.error(
          plainLine(`With this link, ${people} can join ${name} until ${dayAndTime(expiryMs)}.`),
        );
        if (untilMs)
          terminal.error(
            `This agent ends their membership at ${localTime(untilMs)}, or at its next start after that.`,
          );
      };
    },
  },
  extend: {
    takes: ['POOL', 'PERSON'],
    prepare([choice = '', whom = ''], options) {
      const untilMs = readUntil(options.until ?? '');
      return async (use) => {
        const { id } = await poolOf(use.agent, choice);
        const { invite, people } = await extend(use.agent, id, whom, untilMs);
        const text = `${people.join(', ') || 'Whoever comes with it'} can stay until ${localTime(untilMs)}.`;
        report(use, options, { event: 'extended', invite, untilMs }, text);
      };
    },
  },
  withdraw: inPool(['INVITE'], async (use, pool, choice, options) => {
    const { invites } = await membersOf(use, pool);
    const { id: invite } = choose(
      invites.map(({ id }) => ({ id, name: shortId(id) })),
      choice,
    );
    await use.agent.request(POOLS.withdraw, { pool: pool.id, invite });
    report(use, options, { event: 'withdrawn', invite }, 'The link no longer works.');
  }),
  remove: inPool(['PERSON'], async (use, pool, choice, options) => {
    const { members, invites } = await membersOf(use, pool);
    const person = choose(
      members.filter(({ isMe }) => !isMe),
      choice,
    );
    const removal = options['with-messages'] ? POOLS.removeWithMessages : POOLS.endMembership;
    await use.agent.request(removal, { pool: pool.id, user: person.id });
    const withdrawn = options['keep-invites'] === true ? [] : invites;
    for (const { id: invite } of withdrawn) {
      await use.agent.request(POOLS.withdraw, { pool: pool.id, invite });
    }
    const text = `${person.name} gets nothing new of ${pool.name}; what ${person.name} has stays there.`;
    const open = countInWords(withdrawn.length, 'open invite was', 'open invites were');
    const more = withdrawn.length > 0 ? ` ${open} withdrawn.` : '';
    report(use, options, { event: 'removed', user: person.id, name: person.name }, text + more);
  }),
  dismiss: inPool(['PERSON'], async (use, pool, choice, options) => {
    const reported = new Map(pool.reports?.map(({ from }) => [from.id, from]));
    const { id: user, name } = choose([...reported.values()], choice, REPORTED_WORDS);
    await use.agent.request(POOLS.dismiss, { pool: pool.id, user });
    const text = `The reports about ${name} are dismissed, on all your devices.`;
    report(use, options, { event: 'dismissed', user, name }, text);
  }),
  leave: inPool([], async (use, pool, _, options) => {
    const facts = await membersOf(use, pool);
    const me = facts.members.find(({ isMe }) => isMe);
    const { listOf } = await import('../files/requests.ts');
    const uses = pool.members > 1 ? await listOf(use.agent, { of: 'cache' }) : [];
    const warnings = leavingWarnings(
      facts,
      uses.find((it) => it.pool.id === pool.id),
    );
    if (warnings.length > 0) await agreeToLeave(use, pool, warnings, options);
    await use.agent.request(POOLS.endMembership, { pool: pool.id, user: me?.id ?? '' });
    const text = `You have left ${pool.name}. What you wrote stays with the others.`;
    report(
      use,
      options,
      { event: 'left', id: pool.id, name: pool.name, ...(warnings.length > 0 && { warnings }) },
      text,
    );
  }),
  silence: silenceAction(true, 'only reads, votes, and whispers to owners now'),
  unsilence: silenceAction(false, 'is not silenced any more'),
  owner: roleAction('owner', 'can invite and remove people now'),
  member: roleAction('member', 'can invite and remove nobody any more'),
};

async function agreeToLeave(
  { terminal, signal }: ActionContext,
  { name }: Named,
  warnings: readonly string[],
  { yes, json }: PoolOptions,
): Promise<void> {
  if (yes && !json) for (const warning of warnings) terminal.error(warning);
  const question = `${warnings.join(' ')} Leave ${name}?`;
  if (!(await askPerson(terminal, question, { yes, signal })))
    throw new AgentError('LEAVING_DECLINED');
}

async function setKept(
  use: ActionContext,
  { id, name }: Named,
  kept: boolean,
  options: PoolOptions,
): Promise<void> {
  await use.agent.request(POOLS.keep, { pool: id, isKept: kept });
  const text = kept
    ? `Your always-on devices keep ${name}.`
    : `Your always-on devices stay offline in ${name}. They delete its files first when they need room.`;
  report(use, options, { event: 'kept', id, name, kept }, text);
}

async function keepOnServer(
  use: ActionContext,
  { id, name }: Named,
  options: PoolOptions,
): Promise<void> {
  await use.agent.request(POOLS.addServerAnchor, { pool: id });
  const text = `The always-on device of whoever runs the server is a member of ${name} now. It can read everything that it keeps.`;
  report(use, options, { event: 'keptOnServer', id, name }, text);
}

/** Prints how to turn the pool's mailbox on. Resolves to false, and prints nothing, if the servers have no mailbox. */
async function mentionMailbox({ agent, terminal }: ActionContext, pool: string): Promise<boolean> {
  const state = await agent.request(MAILBOX.mailbox, { pool });
  if (state.server === undefined) return false;
  terminal.error(
    `With the mailbox, messages arrive although people are not online together. The server cannot read them. To turn it on: rockpool pools mailbox ${shortId(pool)} on`,
  );
  return true;
}

async function mentionServerAlwaysOnDevice(
  { agent, terminal }: ActionContext,
  pool: string,
): Promise<void> {
  if (!(await agent.request(POOLS.hasServerAnchor, {}))) return;
  terminal.error(
    `Whoever runs the server offers an always-on device, through which messages arrive while nobody else is online. It would be a member, and could read everything that it keeps. To add it: rockpool pools keep ${shortId(pool)} --on-server`,
  );
}

/** Returns the fragment of an invite link. Rejects if the link's origin is not the account's server. */
async function inviteOf(link: string, server: string | undefined): Promise<string> {
  const url = URL.parse(link.trim());
  if (url === null || url.hash === '') throw new UsageError('give the whole invite link');
  if (url.origin !== server) {
    throw new AgentError(
      'LINK_ELSEWHERE',
      `It leads to ${url.origin}, and your account is on ${server}.`,
    );
  }
  return url.hash.slice(1);
}

function roleAction(role: 'owner' | 'member', result: string): PoolAction {
  return inPool(['PERSON'], async (use, pool, choice, options) => {
    const { members } = await membersOf(use, pool);
    const { id: user, name } = choose(members, choice);
    await use.agent.request(POOLS.role, { pool: pool.id, user, role });
    report(use, options, { event: 'role', user, name, role }, `${name} ${result}.`);
  });
}

function silenceAction(isSilenced: boolean, result: string): PoolAction {
  return inPool(['PERSON'], async (use, pool, choice, options) => {
    const { id: user, name } = choose((await membersOf(use, pool)).members, choice);
    await use.agent.request(POOLS.silence, { pool: pool.id, user, isSilenced });
    report(use, options, { event: 'silenced', user, name, isSilenced }, `${name} ${result}.`);
  });
}

function membersOf({ agent }: ActionContext, { id: pool }: PoolSummary): Promise<PoolMembers> {
  return agent.request(AGENT.members, { pool });
}

function report(
  { terminal }: ActionContext,
  options: PoolOptions,
  event: object,
  text: string,
): void {
  if (options.json === true) terminal.out(jsonLine(event));
  else terminal.error(plainLine(text));
}

function readUntil(text: string): number {
  const untilMs = parseUntil(text);
  if (untilMs === undefined) throw new UsageError(`--until takes ${DATE_FORM}`);
  return untilMs;
}

function readCount(option: string, text: string | undefined, max: number): number | undefined {
  if (text === undefined) return undefined;
  const count = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  if (count < 1 || count > max) throw new UsageError(`--${option} takes a number from 1 to ${max}`);
  return count;
}
