// One measurement of two devices that share a folder.

import { randomFillSync } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Sample } from '../harness/bench.ts';
import { Child } from '../harness/child.ts';
import { totalCpuSeconds } from '../harness/process-cpu.ts';
import { execute, type StartServer, until } from '../share/sharing.ts';

/** The directory with the many files. The second device ignores it, since only watching them is measured. */
export const WATCHED = 'watched';
/** For each of --seconds, as counts and sizes. The default of 4 gives 10,000 files with 1 GiB. */
const MIXED_FILES = [
  [2250, 4 * 1024],
  [225, 128 * 1024],
  [24, 4 * 2 ** 20],
  [1, 123 * 2 ** 20],
] as const;
const WATCHED_FILES = 25_000;
/** Both programs collect the garbage of a scan some time after it. This time is reported on its own. */
const AFTER_SCAN_MS = 30_000;
/** The default of 4 minutes spans two periods of the slowest regular work of both, except for the hourly scans. */
const IDLE_MS = 60_000;
const FILES_PER_DIRECTORY = 100;
const CHANGES = 7;
const CHANGE_PAUSE_MS = 1_500;
/** A process rests once it has used at most this share of a core for this long. */
const REST = { share: 0.03, ms: 5_000, triesMax: 60 };

export interface FolderPair {
  readonly from: string;
  readonly to: string;
  /** The first one has `from`. */
  readonly servers: readonly Child[];
  /** Resolves when the first device has read all its files. */
  scanned(): Promise<void>;
  /** Spares the first sync the delay of the watcher. */
  beginScan?(): Promise<void>;
}

export async function measureFolder(
  open: (start: StartServer) => Promise<FolderPair>,
  directory: string,
  scale: number,
): Promise<Sample> {
  await using started = new AsyncDisposableStack();
  const pair = await open(async (options) =>
    started.adopt(await Child.start(options), (it) => it.stop()),
  );
  // The devices are connected once a file has arrived.
  await changeMs(pair, 'hello');
  const sizes = MIXED_FILES.flatMap(([count, size]) => Array<number>(count * scale).fill(size));
  const paths = writeFiles(join(directory, 'mixed'), sizes);
  const first = await firstSync(pair, join(directory, 'mixed'), paths);
  await rest(pair);
  const changes = [];
  for (const path of paths.slice(0, CHANGES)) {
    changes.push(await changeMs(pair, join('mixed', path)));
    await sleep(CHANGE_PAUSE_MS);
  }
  writeFiles(join(directory, WATCHED), Array<number>(WATCHED_FILES * scale).fill(16));
  renameSync(join(directory, WATCHED), join(pair.from, WATCHED));
  await pair.scanned();
  await rest(pair);
  const cpuPercent = async (ms: number) => 100 * (await cpuShare(pair.servers.slice(0, 1), ms));
  const afterScanCpuPercent = await cpuPercent(AFTER_SCAN_MS * scale);
  const idleCpuPercent = await cpuPercent(IDLE_MS * scale);
  const status = readFileSync(`/proc/${pair.servers[0]?.pid}/status`, 'utf8');
  const idleMib = Number(/VmRSS:\s*(\d+)/.exec(status)?.[1]) / 1024;
  const median = changes.sort((a, b) => a - b)[CHANGES >> 1] ?? 0;
  return { ...first, changeMs: median, afterScanCpuPercent, idleCpuPercent, idleMib };
}

function writeFiles(root: string, sizes: readonly number[]): readonly string[] {
  const directories = Math.ceil(sizes.length / FILES_PER_DIRECTORY);
  return sizes.map((size, at) => {
    const path = join(`${at % directories}`, `${at}.bin`);
    if (at < directories) mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), randomFillSync(Buffer.allocUnsafe(size)));
    return path;
  });
}

async function firstSync(pair: FolderPair, prepared: string, paths: readonly string[]) {
  const [from, to] = [join(pair.from, 'mixed'), join(pair.to, 'mixed')];
  const pids = pair.servers.map(({ pid }) => pid);
  await execute('sync', ['-f', prepared]);
  const [startMs, cpuBefore] = [performance.now(), totalCpuSeconds(pids)];
  renameSync(prepared, from);
  await pair.beginScan?.();
  const pending = [...paths];
  await arrival(pair, () => {
    while (pending.length > 0 && existsSync(join(to, pending.at(-1) ?? ''))) pending.pop();
    return pending.length === 0;
  });
  const firstSeconds = (performance.now() - startMs) / 1000;
  const firstCpuSeconds = totalCpuSeconds(pids) - cpuBefore;
  await execute('diff', ['-rq', from, to]);
  return { firstSeconds, firstCpuSeconds };
}

async function changeMs(pair: FolderPair, path: string): Promise<number> {
  const content = randomFillSync(Buffer.alloc(4096));
  const startMs = performance.now();
  writeFileSync(join(pair.from, path), content);
  await arrival(pair, () => {
    try {
      return readFileSync(join(pair.to, path)).equals(content);
    } catch {
      return false;
    }
  });
  return performance.now() - startMs;
}

function arrival({ servers: [, receiver] }: FolderPair, holds: () => boolean): Promise<void> {
  if (receiver === undefined) throw new Error('there is no second device');
  return until(receiver, holds);
}

async function rest({ servers }: FolderPair): Promise<void> {
  for (let tries = 0; (await cpuShare(servers, REST.ms)) > REST.share * servers.length; tries++) {
    if (tries === REST.triesMax) throw new Error('the devices do not come to rest');
  }
}

/** From the scheduler's nanoseconds of each thread, because the usual hundredths of a second are too coarse here. */
async function cpuShare(servers: readonly Child[], ms: number): Promise<number> {
  const pids = servers.flatMap(({ pid }) => [pid, ...childrenOf(pid)]);
  const read = () =>
    new Map(
      pids.flatMap((pid) =>
        readdirSync(`/proc/${pid}/task`).map((thread) => {
          const stat = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8');
          return [thread, Number.parseInt(stat, 10)] as const;
        }),
      ),
    );
  const before = read();
  await sleep(ms);
  return (
    [...read()].reduce((sum, [thread, ns]) => sum + ns - (before.get(thread) ?? 0), 0) / 1e6 / ms
  );
}

function childrenOf(pid: number): readonly number[] {
  const listed = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
  return listed.split(' ').filter(Boolean).map(Number);
}
