// Implements `rockpool copy` and `rockpool paste`, which share one clipboard among a person's devices through standard
// input and output.

import { isUtf8 } from 'node:buffer';
import { command, UsageError } from '@rockpool/cli';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol/limits';
import { AGENT_OPTIONS, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { readShortInput } from '../../platform/sending/read-short-input.ts';
import { MAILBOX } from '../mailbox/requests.ts';
import { CLIPBOARD } from './clipboard-requests.ts';

const { json: _, ...OPTIONS } = AGENT_OPTIONS;

const DOUBTS = {
  behind: 'This device has not caught up, so there may be a newer copy.',
  unheard: 'A device of yours that is offline may have a newer copy.',
} as const;

export const copyCommand = command({
  name: 'copy',
  summary: 'copies standard input for your other devices, and deletes the copy before it',
  forms: ['< FILE'],
  about: 'Takes up to 32 KiB of text in UTF-8, and keeps it byte for byte. It notifies no device.',
  options: OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { terminal, options, positionals } = context;
    if (positionals.length > 0)
      throw new UsageError('rockpool copy reads standard input: printf %s TEXT | rockpool copy');
    let unfinished = '';
    return withAgent(
      context,
      options,
      async ({ agent, signal }) => {
        if (terminal.askSecret) terminal.error('Type or paste the text, and end it with Ctrl-D.');
        const bytes = await readShortInput(terminal.input, MESSAGE_TEXT_BYTES_MAX, signal);
        if (bytes.length === 0) throw new AgentError('COPY_EMPTY');
        if (!isUtf8(bytes)) throw new AgentError('COPY_NOT_UTF8');
        const copy = await agent.request(CLIPBOARD.copy, { text: bytes.toString() });
        unfinished = 'The text is copied, and the agent delivers it later.';
        // The command waits for the upload, because the computer may be shut down right after the command ends.
        await agent.request(MAILBOX.textUploaded, copy);
        const isOut = await agent.request(CLIPBOARD.copyDelivered, { entry: copy.entry });
        terminal.error(isOut ? 'Copied.' : `No other device has it yet. ${unfinished}`);
      },
      () => unfinished,
    );
  },
});

export const pasteCommand = command({
  name: 'paste',
  summary: 'prints what you have copied last with rockpool copy, on any of your devices',
  forms: ['> FILE'],
  about: 'Adds no line end. Warns on standard error if there may be a newer copy.',
  options: OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { terminal, options, positionals } = context;
    if (positionals.length > 0) throw new UsageError('rockpool paste takes no arguments');
    return withAgent(context, options, async ({ agent }) => {
      const { text, doubt } = await agent.request(CLIPBOARD.paste, {});
      if (text === undefined && doubt === 'behind') throw new AgentError('PASTE_BEHIND');
      if (text === undefined)
        throw new AgentError('PASTE_EMPTY', doubt && 'A device that is offline may have one.');
      if (terminal.write === undefined) throw new Error('this terminal takes no bytes');
      await terminal.write(Buffer.from(text));
      if (doubt !== undefined) terminal.error(DOUBTS[doubt]);
    });
  },
});
