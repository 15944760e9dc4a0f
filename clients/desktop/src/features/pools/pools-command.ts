// `rockpool pools`: lists the pools that other commands accept for --to and --from, and changes them.

import { type CommandContext, command, UsageError } from '@rockpool/cli';
import { AGENT } from '../../agent/agent-requests.ts';
import { shortId } from '../../agent/choose.ts';
import type { PoolSummary } from '../../agent/pool-facts.ts';
import { textTable } from '../../cli/text-table.ts';
import { AGENT_OPTIONS, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import { POOL_ACTIONS, type PoolOptions } from './pool-actions.ts';
import { faultInWords } from './pool-words.ts';

export const poolsCommand = command({
  name: 'pools',
  summary: 'lists your pools, for --to and --from; invites and removes people',
  forms: [
    '[--json]',
    'new NAME [--no-keep] [--on-server]',
    'keep POOL [--on-server]',
    'drop POOL',
    'join LINK',
    'show|leave POOL',
    'rename POOL NAME',
    'invite POOL [--people]',
    'withdraw POOL INVITE',
    'remove POOL PERSON [--keep-invites]',
    'owner|member POOL PERSON',
    'dismiss POOL PERSON',
  ],
  terms: {
    show: 'lists the members, how their devices are connected, and the open invites',
    'keep, drop': 'says whether your always-on devices take part in a pool; at first they do',
    invite: 'prints a link with which one person can join, or N people',
    withdraw: 'makes an open invite useless',
    remove: 'ends a membership and withdraws the open invites; what the person wrote stays',
    'owner, member': 'says whether a member can invite and remove people',
    dismiss: 'hides the reports that a device of this person has broken the rules',
    'POOL, PERSON': 'a name, or the beginning of a name or id',
  },
  options: {
    'no-keep': { help: 'your always-on devices do not take part in the new pool' },
    'on-server': {
      help: 'invites the always-on device of whoever runs the server, if there is one: it becomes a member, and can read everything that it keeps',
    },
    people: { value: 'N', help: 'how many people the link admits (default: 1)' },
    'keep-invites': {
      help: 'keep the open invites, with which the person could come back; those of owners always end',
    },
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
    if (given.length !== action.takes.length) {
      throw new UsageError(`rockpool pools ${word} takes ${action.takes.join(' ')}`);
    }
    const run = action.prepare(given, options);
    return withAgent(context, options, ({ agent, server }) => run({ agent, server, terminal }));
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
  const rows = pools.map(({ id, name, members, online, kept }) => {
    return [
      name,
      shortId(id),
      String(members),
      String(online),
      ...(hasKept ? [kept ? 'yes' : 'no'] : []),
    ];
  });
  return textTable(['pool', 'id', 'people', 'online', ...(hasKept ? ['kept'] : [])], rows);
}
