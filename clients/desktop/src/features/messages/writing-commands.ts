// Implements the commands that write or change messages: `rockpool say`, `reply`, `forward`, `react`, `edit` and
// `retract`.

import { type CommandContext, command, UsageError } from '@rockpool/cli';
import { countInWords, deliveryInWords } from '@rockpool/client-core/for-commands';
import { decodeText } from '@rockpool/protocol/decode-text';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol/limits';
import { AGENT, checkedText } from '../../agent/agent-requests.ts';
import { choose } from '../../agent/choose.ts';
import type { MessageChoice } from '../../agent/find-messages.ts';
import type { Message } from '../../agent/pool-events.ts';
import type { Recipient } from '../../agent/pool-facts.ts';
import { ID_CHARACTERS_MAX } from '../../agent/request.ts';
import type { AgentOptions } from '../../cli/with-agent.ts';
import {
  AGENT_OPTIONS,
  type AgentTask,
  EXIT_CODES,
  recipientOf,
  TO_OPTION,
  withAgent,
} from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { readShortInput } from '../../platform/sending/read-short-input.ts';
import { MAILBOX } from '../mailbox/requests.ts';
import { forwardMessage, MESSAGES } from './requests.ts';

export const TEXT_HELP = 'the message, also without quotes; `-` reads it from standard input';

const CONFIRM_SECONDS = '10';

export const sayCommand = command({
  name: 'say',
  summary: 'sends a text message to a pool',
  forms: ['TEXT --to [--whisper] [--confirm]', '- --to < FILE'],
  terms: {
    TEXT: TEXT_HELP,
  },
  options: {
    to: TO_OPTION,
    whisper: {
      value: 'PERSON',
      help: 'only this member of the pool can read it; a name, or the beginning of a name or id',
    },
    'no-wait': {
      help: 'do not wait until the mailbox, or the one device that --to names, has the message',
    },
    confirm: {
      help: `wait until a recipient or the mailbox has the message; after --timeout (default: ${CONFIRM_SECONDS} seconds), exit with 4 and leave it queued`,
    },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { terminal, options, positionals } = context;
    const { to, whisper, json, confirm } = options;
    if (to === undefined) throw new UsageError('--to POOL is missing');
    if (positionals.length === 0) {
      throw new UsageError('the text is missing; use - to read it from standard input');
    }
    if (confirm && options['no-wait']) throw new UsageError('give either --confirm or --no-wait');
    let unfinished = '';
    const say = async (task: AgentTask) => {
      const { agent } = task;
      const pool = await recipientOf(agent, to);
      const reader =
        whisper === undefined ? {} : { whisperTo: await readerOf(task, pool, whisper) };
      const waits = options['no-wait'] !== true;
      const confirmed = (entry: string) => {
        unfinished = 'The message stays queued, and the agent delivers it later.';
        return agent.request(MAILBOX.textConfirmed, { pool: pool.id, entry });
      };
      const saying = {
        to: pool,
        words: positionals,
        json,
        waits,
        ...reader,
        ...(confirm && { confirmed }),
      };
      const { isLeft, ...said } = await sayText(context, task, saying);
      const { device } = pool;
      if (device === undefined || !waits || isLeft) return;
      unfinished = `The agent delivers the message when ${device.name} comes online.`;
      await agent.request(MESSAGES.textDelivery, { device: device.id });
      terminal.error(plainLine(`${device.name} has it.`));
      if (json === true) terminal.out(jsonLine({ event: 'delivered', ...said, device }));
    };
    const timeout = options.timeout ?? (confirm ? CONFIRM_SECONDS : undefined);
    return withAgent(context, { ...options, timeout }, say, () => unfinished);
  },
});

interface Saying {
  readonly to: Recipient;
  readonly words: readonly string[];
  readonly json: boolean | undefined;
  /** If true (the default) and a recipient is offline, the command waits until the text is in the mailbox. */
  readonly waits?: boolean;
  /** Waits until a recipient or the mailbox has the text. */
  readonly confirmed?: (entry: string) => Promise<unknown>;
  readonly replyTo?: string;
  readonly whisperTo?: string;
}

/** Sends the text, and prints who receives it. */
export async function sayText(
  { terminal }: CommandContext,
  { agent, signal }: AgentTask,
  { to, words, json, waits = true, confirmed, ...addressing }: Saying,
) {
  const { id, name, devices, device, hasMailbox } = to;
  const text = await textOf(words, terminal.input, signal);
  const sent = await agent.request(MESSAGES.say, { pool: id, text, ...addressing });
  const { entryId: entry, shortId, whisperTo, waitsFor = [] } = sent;
  if (entry === undefined) throw new AgentError('TEXT_EMPTY');
  await confirmed?.(entry);
  if (sent.warning !== undefined) terminal.error(sent.warning);
  const awaited = waitsFor.filter((recipient) => recipient.id === (device ?? recipient).id);
  const isAway = awaited.length > 0 || devices === 0 || whisperTo !== undefined;
  // The text is already sent, so an interruption of this wait is not a failure. After a failure, a script would send
  // the text again.
  const isLeft =
    hasMailbox === true &&
    waits &&
    isAway &&
    (await agent.request(MAILBOX.textUploaded, { pool: id, entry }).catch((error) => {
      if (signal.aborted) return false;
      throw error;
    }));
  const whispered = whisperTo && `Whispered to ${whisperTo.name} in ${name}.`;
  if (isLeft)
    terminal.error(plainLine(`${whispered ?? `Sent to ${name}.`} It is left in the mailbox.`));
  else if (devices === 0 && confirmed === undefined) terminal.error(plainLine(queuedMessage(name)));
  else terminal.error(plainLine(whispered ?? sentMessage(name, devices)));
  if (awaited.length > 0 && !isLeft) terminal.error(plainLine(deliveryInWords(awaited)));
  const said = { pool: { id, name }, entry };
  const facts = { shortId, whisperTo, devices, ...(awaited.length > 0 && { waitsFor: awaited }) };
  if (json === true)
    terminal.out(jsonLine({ event: 'said', ...said, ...facts, ...(isLeft && { isLeft }) }));
  return { ...said, isLeft };
}

/** Returns the message text: the words of the command line, or standard input if the only word is `-`. */
export async function textOf(
  words: readonly string[],
  input: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<string> {
  const given = words.join(' ');
  return checkedText(given === '-' ? await readText(input, signal) : given);
}

async function readerOf({ agent }: AgentTask, pool: Recipient, choice: string): Promise<string> {
  if (pool.isOwn) throw new UsageError('--whisper needs a pool with other people');
  const { members } = await agent.request(AGENT.members, { pool: pool.id });
  const others = members.filter(({ isMe }) => !isMe);
  return choose(others, choice).id;
}

function sentMessage(pool: string, devices: number): string {
  if (devices > 0) {
    return `Sent to ${pool}; ${countInWords(devices, 'other device is', 'other devices are')} online.`;
  }
  return `Sent to ${pool}.`;
}

function queuedMessage(pool: string): string {
  return `Queued for ${pool}. No other device is online; the agent delivers the message later.`;
}

async function readText(input: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<string> {
  // UTF-16 takes up to twice as many bytes as UTF-8, plus two for the byte order mark.
  const text = decodeText(await readShortInput(input, 2 * MESSAGE_TEXT_BYTES_MAX + 2, signal));
  if (text === undefined) throw new AgentError('TEXT_ENCODING');
  return text;
}

const ID = 'the id of a message, as rockpool messages prints it';
const OPTIONS = {
  to: { value: 'POOL', help: 'look for the message only in this pool (default: in all)' },
  ...AGENT_OPTIONS,
} as const;

export const replyCommand = command({
  name: 'reply',
  summary: 'answers a message; the answer to a whisper is a whisper',
  forms: ['ID TEXT [--to]'],
  terms: { ID, TEXT: TEXT_HELP },
  options: OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { options, positionals } = context;
    const [id, ...words] = positionals;
    if (words.length === 0) throw new UsageError('rockpool reply takes ID TEXT');
    return withMessage(context, options, id, async (task, choice) => {
      const { agent } = task;
      const { pool, entry } = await agent.request(AGENT.message, choice);
      const to = await recipientOf(agent, pool.id);
      await sayText(context, task, { to, words, replyTo: entry, json: options.json });
    });
  },
});

export const forwardCommand = command({
  name: 'forward',
  summary: 'sends a copy of a message or file to a pool or private chat',
  forms: ['ID --to [--from]'],
  terms: { ID },
  options: { to: TO_OPTION, from: OPTIONS.to, ...AGENT_OPTIONS },
  notes: EXIT_CODES,
  run(context) {
    const { terminal, options, positionals } = context;
    const { to, from, json } = options;
    if (positionals.length !== 1) throw new UsageError('rockpool forward takes one ID');
    if (to === undefined) throw new UsageError('--to POOL is missing');
    return withMessage(
      context,
      { ...options, to: from },
      positionals[0],
      async ({ agent }, choice) => {
        const pool = await recipientOf(agent, to);
        const copy = await forwardMessage(agent, choice, pool);
        terminal.error(plainLine(sentMessage(pool.name, pool.devices)));
        if (json === true) terminal.out(jsonLine({ event: 'forwarded', ...copy }));
      },
    );
  },
});

export const reactCommand = command({
  name: 'react',
  summary: 'adds an emoji to a message',
  forms: ['ID EMOJI [--remove] [--to]'],
  terms: { ID, EMOJI: 'one emoji, such as 👍' },
  options: { remove: { help: 'take this reaction back' }, ...OPTIONS },
  notes: EXIT_CODES,
  async run(context) {
    const { options, positionals } = context;
    const [id, typed = ''] = positionals;
    if (positionals.length !== 2) throw new UsageError('rockpool react takes ID EMOJI');
    const { asEmoji } = await import('@rockpool/client-core/emoji');
    const emoji = asEmoji(typed);
    if (emoji === undefined) throw new UsageError('a reaction is one emoji, such as 👍');
    const isOn = options.remove !== true;
    return withMessage(context, options, id, async ({ agent }, choice) => {
      const message = await agent.request(MESSAGES.react, { ...choice, emoji, isOn });
      const words = isOn ? `Added ${emoji} to` : `Removed ${emoji} from`;
      report(context, options, message, words, { event: 'reacted', emoji, isOn });
    });
  },
});

export const editCommand = command({
  name: 'edit',
  summary: 'replaces a text of yours; its earlier versions stay visible',
  forms: ['ID TEXT [--to]'],
  terms: { ID, TEXT: TEXT_HELP },
  options: OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { options, positionals } = context;
    const [id, ...words] = positionals;
    if (words.length === 0) throw new UsageError('rockpool edit takes ID TEXT');
    return withMessage(context, options, id, async ({ agent, signal }, choice) => {
      const text = await textOf(words, context.terminal.input, signal);
      const message = await agent.request(MESSAGES.edit, { ...choice, text });
      report(context, options, message, 'Edited', { event: 'edited' });
    });
  },
});

export const retractCommand = command({
  name: 'retract',
  summary: 'deletes a message on every device that is reached',
  forms: ['ID [--to]'],
  terms: { ID },
  options: OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { options, positionals } = context;
    if (positionals.length !== 1) throw new UsageError('rockpool retract takes one ID');
    return withMessage(context, options, positionals[0], async ({ agent }, choice) => {
      const message = await agent.request(MESSAGES.retract, choice);
      report(context, options, message, 'Retracted', { event: 'retracted' });
    });
  },
});

function withMessage(
  context: CommandContext,
  options: AgentOptions & { readonly to?: string | undefined },
  message: string | undefined = '',
  run: (task: AgentTask, choice: MessageChoice) => Promise<void>,
): Promise<number> {
  return withAgent(context, options, async (task) => {
    if (message.length > ID_CHARACTERS_MAX) throw new AgentError('MESSAGE_UNKNOWN');
    const pool = options.to === undefined ? undefined : await recipientOf(task.agent, options.to);
    await run(task, { message, ...(pool && { pool: pool.id }) });
  });
}

function report(
  { terminal }: CommandContext,
  { json }: AgentOptions,
  message: Message,
  words: string,
  event: object,
): void {
  const { pool, from, entry, shortId, isMine } = message;
  const whose = isMine ? 'your message' : `the message of ${from.name}`;
  terminal.error(plainLine(`${words} ${whose} in ${pool.name}.`));
  if (json === true) terminal.out(jsonLine({ ...event, pool, entry, shortId }));
}
