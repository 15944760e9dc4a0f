// Implements `rockpool send`, which offers files and folders in a pool and waits until a recipient has each file
// completely.

import { command, UsageError } from '@rockpool/cli';
import { expandWildcards } from '@rockpool/system/paths';
import {
  AGENT_OPTIONS,
  type AgentTask,
  EXIT_CODES,
  recipientOf,
  TO_OPTION,
  withAgent,
} from '../../cli/with-agent.ts';
import { findFilesToSend } from '../../platform/sending/file-to-send.ts';
import { tellOfPause } from '../limits/limits-command.ts';
import { FileSender } from './file-sender.ts';
import { unfinishedMessage } from './send-messages.ts';

export const sendCommand = command({
  name: 'send',
  summary: 'offers files and folders in a pool and waits until a recipient or the mailbox has them',
  forms: ['FILE… --to [--no-wait] [--again] [--copy] [--in-place] [--preserve] [--name]'],
  terms: {
    FILE: 'a file, a folder, a pipe, or - for standard input',
  },
  options: {
    to: TO_OPTION,
    'no-wait': {
      help: 'do not wait for the delivery; the agent keeps a copy and delivers it later',
    },
    again: { help: 'offer a file again even if this device already offers it' },
    copy: { help: 'the agent keeps a copy, so that you can change or delete the original at once' },
    'in-place': {
      help: 'the agent keeps no copy of what has 4 MiB or more, even if this command ends before the delivery',
    },
    preserve: {
      help: 'send a single file with its time and executable bit; folders always have them',
    },
    name: { value: 'NAME', help: 'the name that recipients see, for one file, folder or pipe' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options } = context;
    const paths = expandWildcards(context.positionals);
    const { to, name } = options;
    if (to === undefined) throw new UsageError('--to POOL is missing');
    if (paths.length === 0) throw new UsageError('name the files to send');
    if (options.copy && options['in-place']) throw new UsageError('--copy contradicts --in-place');
    if (name !== undefined && paths.length > 1) throw new UsageError('--name is for one file');
    if (name?.trim() === '') throw new UsageError('--name is empty');
    const waits = options['no-wait'] !== true;
    const isInPlace = options['in-place'] ?? (waits && options.copy !== true);
    let sender: FileSender | undefined;
    const send = async ({ agent, signal }: AgentTask) => {
      const pool = await recipientOf(agent, to);
      await tellOfPause(agent, context.terminal.error);
      // All paths are checked before the first offer, so that one wrong path does not leave only some files offered.
      const items = await findFilesToSend(paths, { ...context, signal });
      sender = new FileSender(context.terminal, agent, pool, { ...options, isInPlace });
      try {
        await sender.offerAll(items);
        if (waits) await sender.waitForDelivery();
      } finally {
        if (!options['in-place']) await sender.uploadCopies(context.postponeExit);
        await sender.close();
      }
      if (sender.failure !== undefined) throw sender.failure;
    };
    // Closing the terminal counts as an interruption, so that the agent still gets copies of the files.
    const hungUp = new Promise<void>((resolve) => context.onHangUp?.(resolve));
    const stopped = Promise.race([context.stopped, hungUp]);
    return withAgent({ ...context, stopped }, options, send, () => {
      const notOffered = new Set(paths);
      for (const path of sender?.offeredPaths ?? []) notOffered.delete(path);
      const { paths: notDelivered = [], hasOriginals = false } = sender?.notDelivered() ?? {};
      return unfinishedMessage([...notOffered], notDelivered, hasOriginals);
    });
  },
});
