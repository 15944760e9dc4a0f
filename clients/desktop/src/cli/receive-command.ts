// `rockpool receive`: saves each file that others offer once.

import { type CommandContext, readOptions, type Subcommand } from '@rockpool/cli';
import { bytesInWords } from '@rockpool/client-core';
import type { Bytes } from '@rockpool/protocol';
import type { AgentProgress, ReadyFile } from '../control/messages.ts';
import { jsonLine, plainLine } from '../plain-text.ts';
import { saveFile } from '../saving/save-file.ts';
import { removeLeftovers } from '../saving/temporary-files.ts';
import { LiveLine } from './live-line.ts';
import { progressLine } from './progress-line.ts';
import {
  AGENT_OPTIONS,
  AGENT_OPTIONS_USAGE,
  type AgentTask,
  sourceOf,
  withAgent,
} from './with-agent.ts';

/** Delays the message about waiting, so that it does not appear if a file is ready. */
const WAITING_MESSAGE_DELAY_MS = 300;

export const receiveCommand: Subcommand = {
  name: 'receive',
  summary: 'saves files that others offer',
  usage: [
    'rockpool receive [--into DIR] [--from POOL] [--follow]',
    '',
    '  Saves all files that "rockpool receive" has not saved before. If there are none, waits for one.',
    '  --into DIR         the directory for the files, created if necessary (default: the current one)',
    '  --from POOL        save only files from this pool (see rockpool pools); me: from My devices',
    '  --follow           keep waiting for more files until interrupted',
    AGENT_OPTIONS_USAGE,
  ].join('\n'),
  run(context: CommandContext): Promise<number> {
    const options = readOptions(context.args, {
      ...AGENT_OPTIONS,
      into: { type: 'string', default: '.' },
      from: { type: 'string' },
      follow: { type: 'boolean' },
    });
    const line = new LiveLine(context.terminal);
    let receiver: FileReceiver | undefined;
    const receive = async (task: AgentTask) => {
      const { from, into, json, follow } = options;
      const { pool } = await sourceOf(task.agent, from);
      await removeLeftovers(into);
      receiver = new FileReceiver(task, line, into, json === true);
      try {
        let wait = true;
        for (;;) {
          const file = await receiver.next(pool, wait);
          if (file === null) return;
          await receiver.save(file);
          wait = follow === true;
        }
      } finally {
        line.hide();
      }
    };
    return withAgent(context, options, receive, () => receiver?.unfinished ?? '');
  },
};

class FileReceiver {
  readonly #task: AgentTask;
  readonly #line: LiveLine;
  readonly #directory: string;
  readonly #json: boolean;
  /** Entries whose download was announced in a log. */
  readonly #announcedDownloads = new Set<string>();
  #hasAnnouncedWaiting = false;
  /** The message for the person if the command is interrupted now. */
  unfinished = '';

  constructor(task: AgentTask, line: LiveLine, directory: string, json: boolean) {
    this.#task = task;
    this.#line = line;
    this.#directory = directory;
    this.#json = json;
  }

  async next(pool: string | undefined, wait: boolean): Promise<ReadyFile | null> {
    const { agent } = this.#task;
    const waiting = setTimeout(() => this.#announceWaiting(), WAITING_MESSAGE_DELAY_MS);
    try {
      const file = await agent.request(
        { op: 'next', wait, ...(pool === undefined ? {} : { pool }) },
        { onProgress: (progress) => this.#showDownload(progress) },
      );
      return file as ReadyFile | null;
    } finally {
      clearTimeout(waiting);
    }
  }

  #showDownload(progress: AgentProgress): void {
    const { entry, name, size } = progress;
    this.unfinished = 'The agent continues to download. Run the command again to save the files.';
    this.#line.show(progressLine(progress, this.#line.columns));
    if (this.#line.isVisible || this.#announcedDownloads.has(entry)) return;
    this.#announcedDownloads.add(entry);
    this.#line.printMessage(plainLine(`Downloading ${name} (${bytesInWords(size)})`));
  }

  async save(file: ReadyFile): Promise<void> {
    const { pool, entry, name, size, from, isWhisper } = file;
    this.unfinished = `Not saved: ${name}. The next "rockpool receive" saves it from its beginning.`;
    // Printed before saving, which can take long. A log shows no progress.
    const how = isWhisper ? 'as a whisper from' : 'from';
    this.#line.printMessage(
      plainLine(`Saving ${name} (${bytesInWords(size)}) ${how} ${from} in ${pool.name}`),
    );
    const { agent, signal } = this.#task;
    const read = async (offset: number, length: number) =>
      (await agent.request({ op: 'slice', pool: pool.id, entry, offset, length })) as Bytes;
    const show = (bytes: number) => {
      const progress = { name, size, bytes, bytesPerSecond: 0 };
      this.#line.show(progressLine(progress, this.#line.columns, 'saving'));
    };
    const path = await saveFile(
      { name, size, read },
      { directory: this.#directory, signal, onBytes: show },
    );
    this.unfinished = '';
    await agent.request({ op: 'saved', pool: pool.id, entry });
    this.#line.hide();
    this.#line.printResult(
      this.#json
        ? jsonLine({ event: 'saved', path, name, size, from, pool, entry, isWhisper })
        : path,
    );
  }

  #announceWaiting(): void {
    if (this.#hasAnnouncedWaiting) return;
    this.#hasAnnouncedWaiting = true;
    if (this.#line.isVisible) this.#line.show('Waiting for a file (press Ctrl-C to stop)');
    else this.#line.printMessage('Waiting for a file.');
  }
}
