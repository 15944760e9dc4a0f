// What the actions of `rockpool files` share.

import type { CommandContext, OptionValues } from '@rockpool/cli';
import type { LiveLine } from '../../cli/live-line.ts';
import { AGENT_OPTIONS, type AgentTask } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import type { ListedFile } from './file-types.ts';
import { FILES } from './requests.ts';

export const FILES_OPTIONS = {
  from: { value: 'POOL', help: 'only the files of this pool; me: of My devices' },
  'no-wait': { help: 'do not wait until the download is complete' },
  remove: { help: 'the file may be deleted to make room again' },
  into: { value: 'DIR', help: 'the directory to save in (default: the current one)' },
  limit: {
    value: 'SIZE',
    help: 'beyond this size, such as 20GB, the oldest files are deleted; or none',
  },
  free: { value: 'SIZE', help: 'delete the oldest files now until this much is freed; or all' },
  'ask-above': {
    value: 'SIZE',
    help: 'larger files come only on request; or none; with --pool also default',
  },
  pool: { value: 'POOL', help: 'the pool for --free and --ask-above' },
  for: {
    value: 'TIME',
    help: 'how long the link works, such as 30m, 12h or 7d (default: 1d; at most 30d)',
  },
  once: { help: 'the link works for one download' },
  'in-place': { help: 'the agent makes no copy of a path with 4 MiB or more' },
  ...AGENT_OPTIONS,
} as const;

export type FilesOptions = OptionValues<typeof FILES_OPTIONS>;

export interface FilesTask extends AgentTask {
  readonly context: CommandContext;
  readonly line: LiveLine;
  /** The pool that --from or --pool names. */
  readonly source: { readonly pool?: string };
  readonly json: boolean;
}

/** Throws UsageError before the agent is asked. Returns what to do with the agent. */
export type FilesAction = (
  given: readonly string[],
  options: FilesOptions,
) => (task: FilesTask) => Promise<void>;

/** Throws FILE_UNKNOWN or FILE_AMBIGUOUS. */
export async function fileNamed({ agent, source }: FilesTask, choice: string): Promise<ListedFile> {
  return await agent.request(FILES.findFile, { choice, ...source });
}

/** Prints the event with --json, and otherwise the sentence for the person. */
export function report({ line, json }: FilesTask, event: object, sentence: string): void {
  line.hide();
  if (json) line.printResult(jsonLine(event));
  else line.printMessage(plainLine(sentence));
}

/** Prints one event for each item with --json, and otherwise the table, or `none` for the person. */
export function printList<T extends object>(
  { line, json }: FilesTask,
  items: readonly T[],
  words: { readonly event: string; readonly none: string; table(items: readonly T[]): string },
): void {
  if (json) for (const item of items) line.printResult(jsonLine({ event: words.event, ...item }));
  else if (items.length === 0) line.printMessage(words.none);
  else line.printResult(words.table(items));
}
