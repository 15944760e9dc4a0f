// Measures how a new device fetches a long history from another one: how soon it shows the newest messages, what all of
// them cost, and how much memory it keeps.
import { join } from 'node:path';
import type { Bench, Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { withDirectory } from '../harness/with-directory.ts';

const [SHORT, LONG] = [10_000, 100_000];
const [FEW_AUTHORS, MANY_AUTHORS] = [5, 200];
/** Both sizes fill the view, so they should need the same. */
const MEMORY_RATIO_MAX = 1.5;
const TIMEOUT_MS = 20 * 60_000;

export interface FetchFigures {
  /** From the start of the new device, which then creates its account and joins. */
  readonly firstPageMs: number;
  /** From when it has a connection to the other device. */
  readonly firstPageAfterConnectMs: number;
  readonly allSyncedCpuSeconds: number;
  readonly memoryMiB: number;
  /** From a later start with the whole history in the store. */
  readonly reopenMs: number;
}

export const historyBench: Bench = {
  name: 'history',
  summary: 'a new device fetches 100,000 messages; fails if its memory grows with them',
  async missingRequirement() {
    return undefined;
  },
  async contestants() {
    return [{ key: 'ours', description: 'the client engine over LevelDB', measure }];
  },
  defaultRounds: 1,
  failure: memoryError,
  ratios: [],
};

async function measure(): Promise<Sample> {
  const short = await fetchHistory(SHORT, FEW_AUTHORS);
  const long = await fetchHistory(LONG, FEW_AUTHORS);
  const many = await fetchHistory(LONG, MANY_AUTHORS);
  return { ...long, ...named('short', short), ...named('manyAuthors', many) };
}

function named(prefix: string, figures: FetchFigures): Sample {
  return Object.fromEntries(Object.entries(figures).map(([key, it]) => [`${prefix}.${key}`, it]));
}

/** Each history gets a process of its own, so that nothing is left in memory from another. */
export function fetchHistory(messages: number, authors: number): Promise<FetchFigures> {
  return withDirectory(async (directory) => {
    const main = join(import.meta.dirname, 'fetch-main.ts');
    // V8 would otherwise drop unused code during a long run, which makes that seem to need less.
    const args = [
      '--expose-gc',
      '--no-flush-bytecode',
      main,
      directory,
      `${messages}`,
      `${authors}`,
    ];
    const child = await Child.start({ command: process.execPath, args });
    const lines = (await child.finished(TIMEOUT_MS)).trim().split('\n');
    return JSON.parse(lines.at(-1) ?? '') as FetchFigures;
  });
}

export function memoryError(
  figures: Readonly<Record<string, { readonly median: number }>>,
): string | undefined {
  const [short = 0, long = 0] = [figures['short.memoryMiB']?.median, figures['memoryMiB']?.median];
  return long <= short * MEMORY_RATIO_MAX
    ? undefined
    : `memory grows with the history: ${short} MiB for ${SHORT} messages, ${long} MiB for ${LONG}`;
}
