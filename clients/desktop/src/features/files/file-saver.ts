// Saves files for `rockpool receive` and `rockpool files save`, and prints the progress and the result.

import { bytesInWords, countInWords } from '@rockpool/client-core/for-commands';
import type { AgentProgress } from '../../agent/control-messages.ts';
import { fileInWords } from '../../cli/event-words.ts';
import type { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import type { AgentTask } from '../../cli/with-agent.ts';
import { failureOf } from '../../platform/failure.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import type { SaveOptions } from '../../platform/saving/save-file.ts';
import type { Saved } from '../../platform/saving/unpack.ts';
import type { CompleteFile } from './file-types.ts';
import { saveReceived } from './save-received.ts';

const RENAMED_SHOWN_MAX = 20;
const NOT_UNPACKED = {
  damaged: 'is damaged',
  pathsRefused: 'has paths that this file system refuses',
};

export class FileSaver {
  /** The message to print if the command is interrupted at this moment. */
  unfinished = '';
  readonly #task: AgentTask;
  readonly #line: LiveLine;
  readonly #directory: string;
  readonly #json: boolean;
  /** The ids of the entries whose download was announced in a line of text, because no live progress line is visible. */
  readonly #announcedDownloads = new Set<string>();
  #skipped: unknown;

  constructor(task: AgentTask, line: LiveLine, directory: string, json: boolean) {
    this.#task = task;
    this.#line = line;
    this.#directory = directory;
    this.#json = json;
  }

  showDownload(progress: AgentProgress): void {
    const { entry, name, size } = progress;
    this.unfinished = 'The agent continues to download. Run the command again to save the files.';
    if (this.#line.isVisible) this.#line.show(progressLine(progress, this.#line.columns));
    if (this.#line.isVisible || this.#announcedDownloads.has(entry)) return;
    this.#announcedDownloads.add(entry);
    this.#line.printMessage(plainLine(`Downloading ${name} (${bytesInWords(size)})`));
  }

  /** Saves the whole file by default. Pass `save` to write something else, such as one path inside a folder. */
  async save(
    file: CompleteFile,
    save = (options: SaveOptions) => saveReceived(this.#task.agent, file, options),
  ): Promise<void> {
    const { pool, entry, size, from, isWhisper, folder } = file;
    const name = folder?.name ?? file.name;
    this.unfinished = `Not saved: ${name}. The same command saves it from its beginning.`;
    // This message is printed first, because saving can take long and output to a log shows no progress.
    const how = isWhisper ? 'as a whisper from' : 'from';
    this.#tell(`Saving ${fileInWords(file)} ${how} ${from} in ${pool.name}`);
    const onBytes = (bytes: number) => {
      if (!this.#line.isVisible) return;
      const progress = { name, size, bytes, bytesPerSecond: 0 };
      this.#line.show(progressLine(progress, this.#line.columns, 'saving'));
    };
    const saved = await save({ directory: this.#directory, signal: this.#task.signal, onBytes });
    this.unfinished = '';
    this.#line.hide();
    this.#tellChanges(name, saved);
    const { path, files, renamed, notUnpacked } = saved;
    const changes = { notUnpacked, ...(renamed.length > 0 && { renamed }) };
    const facts = { path, name, size, from, pool, entry, isWhisper, files, ...changes };
    this.#line.printResult(this.#json ? jsonLine({ event: 'saved', ...facts }) : path);
  }

  /**
   * Skips a file that does not fit into the directory, so that later files are still saved. The agent does not offer a
   * skipped file to this command again.
   */
  async saveOrSkip(file: CompleteFile, begun?: SaveOptions['begun']): Promise<void> {
    try {
      await this.save(file, (options) =>
        saveReceived(this.#task.agent, file, { ...options, begun }),
      );
    } catch (error) {
      if (failureOf(error)?.code !== 'SAVE_FULL') throw error;
      this.#skipped ??= error;
      this.unfinished = '';
      this.#line.hide();
      this.#tell(`Not saved: ${fileInWords(file)} does not fit into ${this.#directory}.`);
    }
  }

  failIfSkipped(): void {
    if (this.#skipped !== undefined) throw this.#skipped;
  }

  #tellChanges(name: string, { path, renamed, notUnpacked }: Saved): void {
    if (notUnpacked !== undefined) {
      this.#tell(
        `The folder ${name} ${NOT_UNPACKED[notUnpacked]}. Its archive is saved as ${path}.`,
      );
    }
    for (const { from, to } of renamed.slice(0, RENAMED_SHOWN_MAX)) {
      this.#tell(`Renamed in ${path}: ${from} is ${to}`);
    }
    const more = renamed.length - RENAMED_SHOWN_MAX;
    if (more > 0) {
      this.#tell(
        `${countInWords(more, 'more path was', 'more paths were')} renamed; --json lists all.`,
      );
    }
  }

  #tell(message: string): void {
    this.#line.printMessage(plainLine(message));
  }
}
