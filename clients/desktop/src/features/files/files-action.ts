// What the actions of `rockpool files` share.

import type { CommandContext, readArguments } from '@rockpool/cli';
import type { LiveLine } from '../../cli/live-line.ts';
import { AGENT_OPTIONS, type AgentTask } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import type { ListedFile } from './file-types.ts';
import { FILES } from './requests.ts';

export const FILES_OPTIONS = {
  ...AGENT_OPTIONS,
  from: { type: 'string' },
  pool: { type: 'string' },
  into: { type: 'string' },
  'no-wait': { type: 'boolean' },
  remove: { type: 'boolean' },
  limit: { type: 'string' },
  free: { type: 'string' },
  'ask-above': { type: 'string' },
  for: { type: 'string' },
  once: { type: 'boolean' },
  'in-place': { type: 'boolean' },
} as const;

export type FilesOptions = ReturnType<typeof readArguments<typeof FILES_OPTIONS>>['values'];

export interface FilesTask extends AgentTask {
  readonly context: CommandContext;
  readonly line: LiveLine;
  /** The pool that --from or --pool names. */
  readonly source: { readonly pool?: string };
  readonly json: boolean;
}

export interface FilesAction {
  /** The arguments, as in the usage text. `[…]` is optional, and one that ends with `…` can be repeated. */
  readonly takes: readonly string[];
  /** Beside those that all have. */
  readonly options: readonly (keyof FilesOptions)[];
  /** Throws UsageError before the agent is asked. */
  prepare(given: readonly string[], options: FilesOptions): (task: FilesTask) => Promise<void>;
}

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
