// `rockpool say`: sends a text message to a pool.

import { type CommandContext, readArguments, type Subcommand, UsageError } from '@rockpool/cli';
import { countInWords, deliveryInWords } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import { AgentError } from '../agent-errors.ts';
import type { Said } from '../control/messages.ts';
import { jsonLine, plainLine } from '../plain-text.ts';
import {
  AGENT_OPTIONS,
  AGENT_OPTIONS_USAGE,
  type AgentTask,
  recipientOf,
  TO_USAGE,
  withAgent,
} from './with-agent.ts';

export const sayCommand: Subcommand = {
  name: 'say',
  summary: 'sends a text message to a pool',
  usage: [
    'rockpool say TEXT --to POOL',
    'rockpool say - --to POOL < FILE',
    '',
    '  TEXT               the message, also without quotes; `-` reads it from standard input',
    TO_USAGE,
    '  --no-wait          do not wait until the one device that --to names has the message',
    AGENT_OPTIONS_USAGE,
  ].join('\n'),
  run(context: CommandContext): Promise<number> {
    const { values: options, positionals } = readArguments(context.args, {
      ...AGENT_OPTIONS,
      to: { type: 'string' },
      'no-wait': { type: 'boolean' },
    });
    const { terminal } = context;
    const { to } = options;
    if (to === undefined) throw new UsageError('--to POOL is missing');
    if (positionals.length === 0) {
      throw new UsageError('the text is missing; use - to read it from standard input');
    }
    let unfinished = '';
    const say = async ({ agent, signal }: AgentTask) => {
      const pool = await recipientOf(agent, to);
      const given = positionals.join(' ');
      const text = given === '-' ? await readText(terminal.input, signal) : given;
      if (Buffer.byteLength(text) > MESSAGE_TEXT_BYTES_MAX) throw new AgentError('TEXT_TOO_LONG');
      const sent = (await agent.request({ op: 'say', pool: pool.id, text })) as Said;
      if (sent.entryId === undefined) throw new AgentError('TEXT_EMPTY');
      const { id, name, devices, device } = pool;
      const { entryId: entry, waitsFor = [] } = sent;
      const print = (event: string, facts: object) => {
        if (options.json === true)
          terminal.out(jsonLine({ event, pool: { id, name }, entry, ...facts }));
      };
      const awaited = waitsFor.filter((recipient) => recipient.id === (device ?? recipient).id);
      terminal.error(plainLine(sentMessage(name, devices)));
      if (awaited.length > 0) terminal.error(plainLine(deliveryInWords(awaited)));
      print('said', { devices, ...(awaited.length > 0 && { waitsFor: awaited }) });
      if (device === undefined || options['no-wait'] === true) return;
      unfinished = `The agent delivers the message when ${device.name} comes online.`;
      await agent.request({ op: 'textDelivery', device: device.id });
      terminal.error(plainLine(`${device.name} has it.`));
      print('delivered', { device });
    };
    return withAgent(context, options, say, () => unfinished);
  },
};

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
