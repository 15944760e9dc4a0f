// Connects two network namespaces by a link with delay and packet loss. Uses netem or, if the kernel does not have it, a
// program that forwards packets between two TAP devices. It is compiled here from slow-link.c.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { NetworkNamespaces } from '../network/network-namespaces.ts';

const execute = promisify(execFile);
const SOURCE = join(import.meta.dirname, 'slow-link.c');

/** For one direction. */
export interface LinkQuality {
  readonly delayMs: number;
  readonly lossPercent: number;
}

type End = readonly [namespace: string, name: string];

export async function joinBySlowLink(
  spaces: NetworkNamespaces,
  one: End,
  other: End,
  quality: LinkQuality,
): Promise<void> {
  await spaces.cable(...one, ...other);
  const { delayMs, lossPercent } = quality;
  const netem = ['netem', 'delay', `${delayMs}ms`, 'loss', `${lossPercent}%`];
  try {
    for (const [namespace, name] of [one, other]) {
      await spaces.run(namespace, ['tc', 'qdisc', 'add', 'dev', name, 'root', ...netem]);
    }
  } catch {
    await spaces.ip(one[0], 'link', 'delete', one[1]);
    await carryBetweenTaps(spaces, one, other, quality);
  }
}

/** The program uses the namespaces of the lab, so it ends when they are removed. */
async function carryBetweenTaps(
  spaces: NetworkNamespaces,
  one: End,
  other: End,
  { delayMs, lossPercent }: LinkQuality,
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-slow-link-'));
  try {
    const program = join(directory, 'slow-link');
    await execute('gcc', ['-O2', '-Wall', '-o', program, SOURCE]);
    const ends = [one, other].flatMap(([namespace, name]) => [spaces.nameOf(namespace), name]);
    const numbers = [delayMs * 1_000, lossPercent * 10_000].map((number) => `${number}`);
    const link = spawn(program, [...ends, ...numbers], { stdio: ['ignore', 'pipe', 'inherit'] });
    link.unref();
    await Promise.race([
      once(link.stdout, 'data'),
      once(link, 'close').then(() => Promise.reject(new Error('the slow link ended at once'))),
    ]);
    link.stdout.destroy();
    link.removeAllListeners('close');
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
