// Implements `rockpool devices`, which lists and changes the account's devices. Some changes need a passkey, so the
// command prints a link to the web client and waits until the change is made there.

import { type CommandContext, command, confirm, UsageError } from '@rockpool/cli';
import { countInWords } from '@rockpool/client-core/for-commands';
import { choose, KIND_WORDS, shortId } from '../../agent/choose.ts';
import { linkLines, spaced } from '../../cli/code-lines.ts';
import { LiveLine } from '../../cli/live-line.ts';
import { day, dayAndTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import {
  AGENT_OPTIONS,
  type AgentOptions,
  type AgentTask,
  EXIT_CODES,
  withAgent,
} from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { ADDING } from './add-requests.ts';
import type { AccountSummary } from './requests.ts';
import { DEVICES } from './requests.ts';

export const devicesCommand = command({
  name: 'devices',
  summary: 'lists, adds and removes your devices, renames this one, and manages your passkeys',
  forms: ['[--json]', 'add CODE', 'rename NAME', 'remove DEVICE', 'passkeys'],
  terms: {
    add: 'adds the new device that shows CODE; it always asks you to compare six digits, so it needs a terminal',
    rename: 'gives this device a name; the members of your pools see it',
    remove:
      'signs a lost device out, wherever it is; DEVICE is a name, or the beginning of a name or id',
    passkeys: 'adds or removes a passkey, makes a paper key, or closes the account',
  },
  options: AGENT_OPTIONS,
  notes: [
    EXIT_CODES,
    '',
    'A passkey or the paper key must confirm the last two, so they print a link to open in a browser, and wait.',
  ].join('\n'),
  run(context) {
    const { options, positionals } = context;
    const [word, ...given] = positionals;
    if (word === 'add') {
      if (given.length === 0) throw new UsageError('rockpool devices add takes CODE');
      // The arguments are joined, because the new device shows its code with spaces.
      return withAgent(context, options, (task) => add(context, options, task, given.join('')));
    }
    const takes = { rename: 'NAME', remove: 'DEVICE', passkeys: '' }[word ?? ''];
    if (word !== undefined && takes === undefined) {
      throw new UsageError('rockpool devices takes add, rename, remove, passkeys, or none of them');
    }
    if (given.length !== (takes ? 1 : 0)) {
      throw new UsageError(`rockpool devices ${word ?? ''} takes ${takes || 'nothing more'}`);
    }
    const [text = ''] = given;
    const change = withBrowser(context, options);
    return withAgent(context, options, async (task) => {
      if (word === 'rename') await rename(context, options, task, text);
      else if (word === 'remove') await change(task, await chooseDevice(task, text));
      else if (word === 'passkeys') await change(task);
      else list(context, options, await accountOf(task));
    });
  },
});

async function accountOf({ agent }: AgentTask): Promise<AccountSummary> {
  return await agent.request(DEVICES.account, {});
}

function list({ terminal }: CommandContext, { json }: AgentOptions, account: AccountSummary): void {
  const { devices } = account;
  if (json === true) {
    for (const device of devices) terminal.out(jsonLine({ event: 'device', ...device }));
    return;
  }
  const rows = devices.map(({ id, name, kind, isThis, online, addedMs, lastSeenMs, expiredMs }) => {
    const seen = lastSeenMs === undefined ? '' : dayAndTime(lastSeenMs);
    const away = expiredMs === undefined ? seen : `expired ${day(expiredMs)}`;
    return [
      name,
      shortId(id),
      KIND_WORDS[kind],
      day(addedMs),
      isThis ? 'this device' : online ? 'online' : away,
    ];
  });
  terminal.out(textTable(['device', 'id', 'kind', 'added', 'last seen'], rows));
  terminal.error(recoveryOptionsInWords(account));
}

async function add(
  { terminal }: CommandContext,
  { json }: AgentOptions,
  task: AgentTask,
  code: string,
): Promise<void> {
  const { agent, signal } = task;
  if (terminal.askSecret === undefined) throw new AgentError('DEVICE_NEEDS_TERMINAL');
  const { digits, other } = await agent.request(ADDING.findDevice, { code });
  if (other !== undefined) {
    const network = other.nearby ? 'in the same network' : 'in another network';
    const kind = KIND_WORDS[other.kind];
    terminal.error(plainLine(`The new device (${kind}) is at ${other.address}, ${network}.`));
  }
  terminal.error('It gets all your pools and messages, so add it only if it is yours.');
  terminal.error(`\n      ${spaced(digits)}\n`);
  const answer = await confirm(terminal, 'Does it show the same digits?', { signal });
  if (answer === 'yes') terminal.error('If the new device asks too, answer there.');
  await agent.request(ADDING.confirmDevice, { same: answer === 'yes' });
  if (json === true) terminal.out(jsonLine({ event: 'changed', ...(await accountOf(task)) }));
  else terminal.error('The device is added.');
}

async function rename(
  { terminal }: CommandContext,
  { json }: AgentOptions,
  { agent }: AgentTask,
  name: string,
): Promise<void> {
  await agent.request(DEVICES.renameDevice, { name });
  if (json === true) terminal.out(jsonLine({ event: 'renamed', name }));
  else terminal.error(plainLine(`This device is now called ${name}.`));
}

type Device = AccountSummary['devices'][number];

async function chooseDevice(task: AgentTask, choice: string): Promise<Device> {
  const device = choose((await accountOf(task)).devices, choice);
  if (device.isThis) {
    throw new UsageError(
      'to sign this device out, stop the agent and run rockpool agent --sign-out',
    );
  }
  return device;
}

/**
 * Returns a function that prints a link to the web client, and resolves once the change is made there. The function
 * waits for the removal of `device`, or, without a device, for a change of the passkeys.
 */
function withBrowser({ terminal }: CommandContext, options: AgentOptions) {
  return async ({ agent, server }: AgentTask, device?: Device): Promise<void> => {
    const link = `${server}/#account=${device?.id ?? 'devices'}`;
    const changed = agent.request(
      DEVICES.accountChange,
      device ? { change: 'device', device: device.id } : { change: 'passkeys' },
    );
    if (options.json === true) terminal.out(jsonLine({ event: 'link', link }));
    else {
      const { isVisible, columns, rows } = new LiveLine(terminal);
      const lines = linkLines(link, isVisible ? { columns, rows } : undefined);
      for (const line of lines) terminal.error(line);
      terminal.error('Waiting until you have confirmed there (Ctrl-C to stop)');
    }
    const account = await changed.catch(explainEnd);
    if (options.json === true) terminal.out(jsonLine({ event: 'changed', ...account }));
    else if (device !== undefined) terminal.error(plainLine(`${device.name} is removed.`));
    else terminal.error(recoveryOptionsInWords(account));
  };
}

/** Adds a hint to AGENT_STOPPED, because closing the account stops the agent and so ends this command. */
function explainEnd(error: unknown): never {
  const hasEnded = error instanceof AgentError && error.code === 'AGENT_STOPPED';
  if (!hasEnded) throw error;
  const next =
    'If you closed the account, `rockpool agent --sign-out` deletes what is stored here.';
  throw new AgentError('AGENT_STOPPED', next, { cause: error });
}

function recoveryOptionsInWords({ passkeys, paperKeyMs }: AccountSummary): string {
  const paper = paperKeyMs === undefined ? 'no paper key' : 'a paper key';
  return `Your account has ${countInWords(passkeys.length, 'passkey', 'passkeys')} and ${paper}.`;
}
