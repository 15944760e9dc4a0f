import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { becomes } from '../waiting.ts';

const LISTING_BYTES_MAX = 64 * 2 ** 20;

/**
 * Waits until no process names `profile` in its arguments or variables. A browser's processes go on
 * writing there after its connection has closed, so that the profile could not be removed or used again.
 */
export async function untilUnused(profile: string): Promise<void> {
  await becomes(async () => {
    const { stdout } = await promisify(execFile)('ps', ['axeww'], { maxBuffer: LISTING_BYTES_MAX });
    const users = stdout.split('\n').filter((line) => line.includes(profile));
    return users.map((line) => Number.parseInt(line, 10));
  }, []);
}
