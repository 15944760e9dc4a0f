// `rockpool receive`: saves the files and folders that others offer, each only once.

import { command, UsageError } from '@rockpool/cli';
import type { AgentProgress } from '../../agent/control-messages.ts';
import { shortMessageId } from '../../agent/find-messages.ts';
import { LiveLine } from '../../cli/live-line.ts';
import {
  AGENT_OPTIONS,
  type AgentTask,
  EXIT_CODES,
  sourceOf,
  withAgent,
} from '../../cli/with-agent.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { removeLeftovers } from '../../platform/saving/temporary-files.ts';
import { tellOfPause } from '../limits/limits-command.ts';
import { EarlySaving } from './early-saving.ts';
import { FileSaver } from './file-saver.ts';
import { FILES } from './requests.ts';

/** Delays the message about waiting, so that it does not appear if a file is ready. */
const WAITING_MESSAGE_DELAY_MS = 300;
/** Connected devices announce within this time that they have a file. */
const UNAVAILABLE_MESSAGE_DELAY_MS = 2000;

export const receiveCommand = command({
  name: 'receive',
  summary: 'saves files and folders that others offer',
  forms: ['[--into] [--from] [--follow] [--once]'],
  about:
    'Saves all files and folders that were not saved before. If there are none, waits for one.',
  options: {
    into: {
      value: 'DIR',
      help: 'the directory for the files, created if necessary (default: the current one)',
      default: '.',
    },
    from: {
      value: 'POOL',
      help: 'save only files from this pool (see rockpool pools); me: from My devices',
    },
    follow: { help: 'keep waiting for more files until interrupted' },
    once: {
      help: 'save what can be had now, and end; prints nothing if there is nothing (for cron)',
    },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options } = context;
    const { from, into, json, follow = false, once: isOnce } = options;
    if (follow && isOnce) throw new UsageError('--follow contradicts --once');
    const line = new LiveLine(context.terminal);
    let saver: FileSaver | undefined;
    let unavailable: NodeJS.Timeout | undefined;
    let waiting: NodeJS.Timeout | undefined;
    const explained = new Set<string>();
    const receive = async (task: AgentTask) => {
      const source = await sourceOf(task.agent, from);
      await tellOfPause(task.agent, (text) => line.printMessage(text));
      await removeLeftovers(into);
      saver = new FileSaver(task, line, into, json === true);
      const onProgress = (progress: AgentProgress) => {
        clearTimeout(unavailable);
        if (!progress.isUnavailable) {
          clearTimeout(waiting);
          return saver?.showDownload(progress);
        }
        if (isOnce || explained.has(progress.entry)) return;
        unavailable = setTimeout(() => {
          explained.add(progress.entry);
          line.printMessage(unavailableMessage(progress));
        }, UNAVAILABLE_MESSAGE_DELAY_MS);
      };
      let hasAnnounced = isOnce === true;
      const announceWaiting = () => {
        if (hasAnnounced) return;
        hasAnnounced = true;
        if (line.isVisible) line.show('Waiting for a file (press Ctrl-C to stop)');
        else line.printMessage('Waiting for a file.');
      };
      for (let wait = !isOnce; ; wait = follow) {
        waiting = setTimeout(announceWaiting, WAITING_MESSAGE_DELAY_MS);
        const early = new EarlySaving(task.agent.dataDirectory, into);
        const callbacks = {
          onProgress(progress: AgentProgress) {
            if (!progress.isUnavailable) early.onProgress(progress);
            onProgress(progress);
          },
        };
        try {
          const file = await task.agent
            .request(FILES.next, { wait, ...source, ...(isOnce && { isOnce }) }, callbacks)
            .finally(() => [waiting, unavailable].forEach(clearTimeout));
          if (file === null) return saver.failIfSkipped();
          await saver.saveOrSkip(file, await early.take(file.entry, task.signal));
        } finally {
          await early.close();
        }
      }
    };
    const run = (task: AgentTask) => receive(task).finally(() => line.hide());
    return withAgent(context, options, run, () => saver?.unfinished ?? '');
  },
});

function unavailableMessage({ name, entry }: AgentProgress): string {
  const giveUp = `\`rockpool files delete ${shortMessageId(entry)}\` gives it up`;
  return plainLine(`Nobody who is online has ${name}. ${giveUp}; --once does not wait for it.`);
}
