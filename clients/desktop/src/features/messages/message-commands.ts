// `rockpool reply`, `react`, `edit` and `retract`: the commands that name a message by its id.

import { type CommandContext, readArguments, type Subcommand, UsageError } from '@rockpool/cli';
import { asEmoji } from '@rockpool/client-core';
import { AGENT } from '../../agent/agent-requests.ts';
import type { MessageChoice } from '../../agent/find-messages.ts';
import type { Message } from '../../agent/pool-events.ts';
import { ID_CHARACTERS_MAX } from '../../agent/request.ts';
import {
  AGENT_OPTIONS,
  AGENT_OPTIONS_USAGE,
  type AgentOptions,
  type AgentTask,
  recipientOf,
  withAgent,
} from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { MESSAGES } from './requests.ts';
import { sayText, TEXT_USAGE, textOf } from './say-command.ts';

const OPTIONS = { ...AGENT_OPTIONS, to: { type: 'string' } } as const;

const usageOf = (synopsis: string, ...explanations: string[]) =>
  [
    `rockpool ${synopsis} [--to POOL]`,
    '',
    '  ID                 the id of a message, as rockpool messages prints it',
    ...explanations,
    '  --to POOL          look for the message only in this pool (default: in all)',
    AGENT_OPTIONS_USAGE,
  ].join('\n');

export const replyCommand: Subcommand = {
  name: 'reply',
  summary: 'answers a message; the answer to a whisper is a whisper',
  usage: usageOf('reply ID TEXT', TEXT_USAGE),
  run(context) {
    const { values: options, positionals } = readArguments(context.args, OPTIONS);
    const [id, ...words] = positionals;
    if (words.length === 0) throw new UsageError('rockpool reply takes ID TEXT');
    return withMessage(context, options, id, async (task, choice) => {
      const { agent } = task;
      const { pool, entry } = await agent.request(AGENT.message, choice);
      const to = await recipientOf(agent, pool.id);
      await sayText(context, task, { to, words, replyTo: entry, json: options.json });
    });
  },
};

export const reactCommand: Subcommand = {
  name: 'react',
  summary: 'adds an emoji to a message',
  usage: usageOf(
    'react ID EMOJI [--remove]',
    '  EMOJI              one emoji, such as 👍',
    '  --remove           take this reaction back',
  ),
  run(context) {
    const { values: options, positionals } = readArguments(context.args, {
      ...OPTIONS,
      remove: { type: 'boolean' },
    });
    const [id, typed = ''] = positionals;
    if (positionals.length !== 2) throw new UsageError('rockpool react takes ID EMOJI');
    const emoji = asEmoji(typed);
    if (emoji === undefined) throw new UsageError('a reaction is one emoji, such as 👍');
    const isOn = options.remove !== true;
    return withMessage(context, options, id, async ({ agent }, choice) => {
      const message = await agent.request(MESSAGES.react, { ...choice, emoji, isOn });
      const words = isOn ? `Added ${emoji} to` : `Removed ${emoji} from`;
      report(context, options, message, words, { event: 'reacted', emoji, isOn });
    });
  },
};

export const editCommand: Subcommand = {
  name: 'edit',
  summary: 'replaces a text of yours; its earlier versions stay visible',
  usage: usageOf('edit ID TEXT', TEXT_USAGE),
  run(context) {
    const { values: options, positionals } = readArguments(context.args, OPTIONS);
    const [id, ...words] = positionals;
    if (words.length === 0) throw new UsageError('rockpool edit takes ID TEXT');
    return withMessage(context, options, id, async ({ agent, signal }, choice) => {
      const text = await textOf(words, context.terminal.input, signal);
      const message = await agent.request(MESSAGES.edit, { ...choice, text });
      report(context, options, message, 'Edited', { event: 'edited' });
    });
  },
};

export const retractCommand: Subcommand = {
  name: 'retract',
  summary: 'deletes a message on every device that is reached',
  usage: usageOf('retract ID'),
  run(context) {
    const { values: options, positionals } = readArguments(context.args, OPTIONS);
    if (positionals.length !== 1) throw new UsageError('rockpool retract takes one ID');
    return withMessage(context, options, positionals[0], async ({ agent }, choice) => {
      const message = await agent.request(MESSAGES.retract, choice);
      report(context, options, message, 'Retracted', { event: 'retracted' });
    });
  },
};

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
