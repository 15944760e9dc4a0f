import { createCipheriv, randomBytes } from 'node:crypto';
import { open } from 'node:fs/promises';
import { join } from 'node:path';

const PIECE_BYTES = 4 * 2 ** 20;

/** Writes a file of any size that cannot be compressed, and resolves to its path. */
export async function writeRandomFile(
  directory: string,
  bytes: number,
  name = 'measured.bin',
): Promise<string> {
  const path = join(directory, name);
  const stream = createCipheriv('aes-128-ctr', randomBytes(16), randomBytes(16));
  const zeros = Buffer.alloc(PIECE_BYTES);
  await using file = await open(path, 'w');
  for (let at = 0; at < bytes; at += PIECE_BYTES) {
    await file.writeFile(stream.update(zeros.subarray(0, bytes - at)));
  }
  await file.datasync();
  return path;
}
