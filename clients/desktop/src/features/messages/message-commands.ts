// `rockpool reply`, `react`, `edit` and `retract`: the commands that name a message by its id.

import { type CommandContext, command, UsageError } from '@rockpool/cli';
import { asEmoji } from '@rockpool/client-core';
import { AGENT } from '../../agent/agent-requests.ts';
import type { MessageChoice } from '../../agent/find-messages.ts';
import type { Message } from '../../agent/pool-events.ts';
import { ID_CHARACTERS_MAX } from '../../agent/request.ts';
import {
  AGENT_OPTIONS,
  type AgentOptions,
  type AgentTask,
  EXIT_CODES,
  recipientOf,
  withAgent,
} from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { MESSAGES } from './requests.ts';
import { sayText, TEXT_HELP, textOf } from './say-command.ts';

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

export const reactCommand = command({
  name: 'react',
  summary: 'adds an emoji to a message',
  forms: ['ID EMOJI [--remove] [--to]'],
  terms: { ID, EMOJI: 'one emoji, such as 👍' },
  options: { remove: { help: 'take this reaction back' }, ...OPTIONS },
  notes: EXIT_CODES,
  run(context) {
    const { options, positionals } = context;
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
