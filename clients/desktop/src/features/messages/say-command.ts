// `rockpool say`: sends a text message to a pool.

import { type CommandContext, command, UsageError } from '@rockpool/cli';
import { countInWords, deliveryInWords } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { AGENT, checkedText } from '../../agent/agent-requests.ts';
import { choose } from '../../agent/choose.ts';
import type { Recipient } from '../../agent/pool-facts.ts';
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
import { waitForSignals } from '../../platform/sending/end-of-input.ts';
import { MESSAGES } from './requests.ts';

export const TEXT_HELP = 'the message, also without quotes; `-` reads it from standard input';

export const sayCommand = command({
  name: 'say',
  summary: 'sends a text message to a pool',
  forms: ['TEXT --to [--whisper]', '- --to < FILE'],
  terms: {
    TEXT: TEXT_HELP,
  },
  options: {
    to: TO_OPTION,
    whisper: {
      value: 'PERSON',
      help: 'only this member of the pool can read it; a name, or the beginning of a name or id',
    },
    'no-wait': { help: 'do not wait until the one device that --to names has the message' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { terminal, options, positionals } = context;
    const { to, whisper, json } = options;
    if (to === undefined) throw new UsageError('--to POOL is missing');
    if (positionals.length === 0) {
      throw new UsageError('the text is missing; use - to read it from standard input');
    }
    let unfinished = '';
    const say = async (task: AgentTask) => {
      const { agent } = task;
      const pool = await recipientOf(agent, to);
      const reader =
        whisper === undefined ? {} : { whisperTo: await readerOf(task, pool, whisper) };
      const said = await sayText(context, task, { to: pool, words: positionals, json, ...reader });
      const { device } = pool;
      if (device === undefined || options['no-wait'] === true) return;
      unfinished = `The agent delivers the message when ${device.name} comes online.`;
      await agent.request(MESSAGES.textDelivery, { device: device.id });
      terminal.error(plainLine(`${device.name} has it.`));
      if (json === true) terminal.out(jsonLine({ event: 'delivered', ...said, device }));
    };
    return withAgent(context, options, say, () => unfinished);
  },
});

interface Saying {
  readonly to: Recipient;
  readonly words: readonly string[];
  readonly json: boolean | undefined;
  readonly replyTo?: string;
  readonly whisperTo?: string;
}

/** Sends the text, and prints who gets it. */
export async function sayText(
  { terminal }: CommandContext,
  { agent, signal }: AgentTask,
  { to: { id, name, devices, device }, words, json, ...addressing }: Saying,
) {
  const text = await textOf(words, terminal.input, signal);
  const sent = await agent.request(MESSAGES.say, { pool: id, text, ...addressing });
  const { entryId: entry, shortId, whisperTo, waitsFor = [] } = sent;
  if (entry === undefined) throw new AgentError('TEXT_EMPTY');
  const awaited = waitsFor.filter((recipient) => recipient.id === (device ?? recipient).id);
  const whispered = whisperTo && `Whispered to ${whisperTo.name} in ${name}.`;
  terminal.error(plainLine(whispered ?? sentMessage(name, devices)));
  if (awaited.length > 0) terminal.error(plainLine(deliveryInWords(awaited)));
  const said = { pool: { id, name }, entry };
  const facts = { shortId, whisperTo, devices, ...(awaited.length > 0 && { waitsFor: awaited }) };
  if (json === true) terminal.out(jsonLine({ event: 'said', ...said, ...facts }));
  return said;
}

/** The words of the command line, or standard input for `-`. */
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
  return `Sent to ${pool}. No other device is online; the agent delivers the message later.`;
}

/** Rejects when `signal` aborts, because the input may never end. */
async function readText(input: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<string> {
  const chunks: Uint8Array[] = [];
  const read = async () => {
    let bytes = 0;
    for await (const chunk of input) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > MESSAGE_TEXT_BYTES_MAX) throw new AgentError('TEXT_TOO_LONG');
    }
    await waitForSignals();
  };
  const aborted = Promise.withResolvers<never>();
  const onAbort = () => aborted.reject(signal.reason);
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
  try {
    await Promise.race([read(), aborted.promise]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
  return new TextDecoder().decode(Buffer.concat(chunks));
}
