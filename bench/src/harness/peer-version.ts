// Reads the version of a program that a bench compares with, and refuses an old one, which would flatter Rockpool.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export interface Peer {
  readonly program: string;
  /** The oldest version that is allowed. */
  readonly oldest: readonly [major: number, minor: number];
  readonly howToGet: string;
}

/** Resolves to undefined if the program does not run, or names no version. */
export async function peerVersion({ program }: Peer): Promise<string | undefined> {
  const printed = await promisify(execFile)(program, ['--version']).catch(() => undefined);
  return /\d+\.\d+\.\d+/.exec(printed?.stdout ?? '')?.[0];
}

export async function missingPeer(peer: Peer): Promise<string | undefined> {
  const { program, oldest, howToGet } = peer;
  const version = await peerVersion(peer);
  const [major = 0, minor = 0] = version?.split('.').map(Number) ?? [];
  if ((major - oldest[0] || minor - oldest[1]) >= 0) return undefined;
  return `it needs ${program} ${oldest.join('.')} or newer, and the PATH has ${version ?? 'none'}; ${howToGet}`;
}
