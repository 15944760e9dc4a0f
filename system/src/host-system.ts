// The files and programs by which the operating system tells of its battery and network.

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { closeSync, openSync, readdirSync } from 'node:fs';
import { PLATFORM } from './platform.ts';

const RUN_TIMEOUT_MS = 2_000;
const OUTPUT_BYTES_MAX = 64 * 1024;

export interface ProgramEvents {
  printed(): void;
  /** Also if the program is missing. */
  ended(): void;
}

export interface HostSystem {
  readonly platform: NodeJS.Platform;
  /** The directory that contains `sys` and `run`. */
  readonly root: string;
  /** The output of a program, in English. Undefined if it is missing, fails or takes too long. */
  run(program: string, args: readonly string[]): Promise<string | undefined>;
  /** Linux only. Starts a program that keeps running. Returns a function that stops it and its events. */
  follow(program: string, args: readonly string[], events: ProgramEvents): () => void;
}

export const hostSystem: HostSystem = {
  platform: PLATFORM,
  root: '/',
  async run(program, args) {
    const env = { ...process.env, LC_ALL: 'C' };
    const options = { env, timeout: RUN_TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
    // Without free memory or descriptors, `execFile` throws instead of calling back.
    return new Promise<string | undefined>((resolve) => {
      execFile(program, args, options, (error, out) => resolve(error ? undefined : out));
      // A program that cannot be started tells nothing, like one that fails.
    }).catch(() => undefined);
  },
  follow(program, args, { printed, ended }) {
    try {
      const child = spawnWithoutOpenFiles(program, args);
      // `close` follows an error.
      child.on('error', () => {}).on('close', ended);
      child.stdout?.on('data', printed);
      return () => {
        child.stdout?.destroy();
        child.off('close', ended).kill();
      };
    } catch {
      ended();
      return () => {};
    }
  },
};

/** A child would inherit the files of LevelDB and the sockets of WebRTC, and keep them after this process has closed them. */
function spawnWithoutOpenFiles(program: string, args: readonly string[]): ChildProcess {
  const none = openSync('/dev/null', 'r+');
  try {
    const highest = readdirSync('/proc/self/fd').reduce((max, fd) => Math.max(max, Number(fd)), 0);
    return spawn(program, args, {
      stdio: [none, 'pipe', ...Array<number>(highest - 1).fill(none)],
    });
  } finally {
    closeSync(none);
  }
}
