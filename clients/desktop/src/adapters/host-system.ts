// The files and programs by which the operating system tells of its battery and network.

import { execFile } from 'node:child_process';

const RUN_TIMEOUT_MS = 2_000;
const OUTPUT_BYTES_MAX = 64 * 1024;

export interface HostSystem {
  readonly platform: NodeJS.Platform;
  /** The directory that contains `sys` and `run`. */
  readonly root: string;
  /** The output of a program, in English. Undefined if it is missing, fails or takes too long. */
  run(program: string, args: readonly string[]): Promise<string | undefined>;
}

export const hostSystem: HostSystem = {
  platform: process.platform,
  root: '/',
  async run(program, args) {
    const env = { ...process.env, LC_ALL: 'C' };
    const options = { env, timeout: RUN_TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
    // Without free memory or descriptors, `execFile` throws instead of calling back.
    return new Promise<string | undefined>((resolve) => {
      execFile(program, args, options, (error, out) => resolve(error ? undefined : out));
    }).catch(() => undefined);
  },
};
