// What the contestants of the `share` bench have in common: the files, and how one run is timed and checked.

import { execFile } from 'node:child_process';
import { createHash, randomFillSync } from 'node:crypto';
import { createReadStream, readFileSync } from 'node:fs';
import { mkdir, open, readdir, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Sample } from '../harness/bench.ts';
import { Child, type ChildOptions } from '../harness/child.ts';
import { childrenCpuSecondsOf, cpuSecondsOf } from '../harness/process-cpu.ts';

const MIB = 2 ** 20;
const SMALL_BYTES = 4096;
const RUN_MAX_MS = 600_000;
const POLL_MS = 20;
/** A server counts the CPU time of a session once that has ended. */
const SESSION_END_MS = 200;

export const execute = promisify(execFile);

/** A program with both of its ends ready. */
export interface Sharing {
  /** The directory in which things arrive. */
  readonly into: string;
  /** Processes that run all the time. Commands count once they have ended. */
  readonly servers: readonly Child[];
  /** Is not timed. */
  prepare?(path: string): Promise<void>;
  /** Resolves when the last byte of the file or folder has its final name. */
  share(path: string): Promise<void>;
}

/** Starts a process that is stopped when the measurement is over. */
export type StartServer = (options: ChildOptions) => Promise<Child>;
export type OpenSharing = (directory: string, start: StartServer) => Promise<Sharing>;

export async function writeContent(directory: string, mib: number, files: number): Promise<void> {
  await mkdir(join(directory, 'small'));
  const large = await open(join(directory, 'large'), 'wx');
  const slice = Buffer.alloc(MIB);
  for (let at = 0; at < mib; at++) await large.writeFile(randomFillSync(slice));
  await large.close();
  for (let at = 0; at < files; at++) {
    await writeFile(
      join(directory, 'small', `${at}.bin`),
      randomFillSync(Buffer.alloc(SMALL_BYTES)),
    );
  }
}

export async function measureSharing(
  openSharing: OpenSharing,
  content: string,
  directory: string,
): Promise<Sample> {
  const started: Child[] = [];
  const start: StartServer = async (options) => {
    const child = await Child.start(options);
    started.push(child);
    return child;
  };
  try {
    const sharing = await openSharing(directory, start);
    const small = await timed(sharing, join(content, 'small'));
    const large = await timed(sharing, join(content, 'large'));
    const gib = (await stat(join(content, 'large'))).size / 2 ** 30;
    return {
      'seconds.large': large.seconds,
      'seconds.small': small.seconds,
      cpuPerGib: large.cpuSeconds / gib,
    };
  } finally {
    for (const child of started.reverse()) await child.stop();
  }
}

export async function timed(sharing: Sharing, path: string) {
  await sharing.prepare?.(path);
  // So that nobody pays for the writes of the one before.
  await execute('sync', ['-f', path]);
  const [cpuBefore, startMs] = [cpuSeconds(sharing), performance.now()];
  await sharing.share(path);
  const seconds = (performance.now() - startMs) / 1000;
  await sleep(SESSION_END_MS);
  const used = cpuSeconds(sharing) - cpuBefore;
  const isSame = (await digestOf(path)) === (await digestOf(join(sharing.into, basename(path))));
  if (!isSame) throw new Error(`${basename(path)} arrived with other content`);
  return { seconds, cpuSeconds: used };
}

function cpuSeconds({ servers }: Sharing): number {
  const statOf = (pid: number) => readFileSync(`/proc/${pid}/stat`, 'utf8');
  const ofServers = servers.map(
    ({ pid }) => cpuSecondsOf(statOf(pid)) + childrenCpuSecondsOf(statOf(pid)),
  );
  return ofServers.reduce((sum, each) => sum + each, childrenCpuSecondsOf(statOf(process.pid)));
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha256');
  if ((await stat(path)).isFile()) {
    for await (const chunk of createReadStream(path, { highWaterMark: MIB })) hash.update(chunk);
  } else {
    for (const name of (await readdir(path)).sort())
      hash.update(name).update(readFileSync(join(path, name)));
  }
  return hash.digest('hex');
}

/** Starts the commands together, and resolves when all have ended well. */
export async function runTogether(...commands: readonly ChildOptions[]): Promise<void> {
  const children = await Promise.all(commands.map((command) => Child.start(command)));
  try {
    await Promise.all(children.map((child) => child.finished(RUN_MAX_MS)));
  } finally {
    await Promise.all(children.map((child) => child.stop()));
  }
}

/** Rejects if the server ends first. */
export async function until(server: Child, holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + RUN_MAX_MS;
  while (!(await holds())) {
    if (!server.running || performance.now() > deadlineMs) throw new Error(server.lastOutput);
    await sleep(POLL_MS);
  }
}

export function untilPrinted(server: Child, text: string): Promise<void> {
  return until(server, () => server.lastOutput.includes(text));
}
