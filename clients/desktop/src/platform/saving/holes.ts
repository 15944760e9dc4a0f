// Detects long runs of zeros, which are not written, so that a sparse file such as a disk image stays sparse.

const ZEROS = Buffer.alloc(64 * 1024);

/** Returns true if the piece is a long run of zeros. A caller that skips such a piece must set the file's size at the end. */
export function isHole(piece: Uint8Array): boolean {
  for (let at = 0; at < piece.length; at += ZEROS.length) {
    const part = piece.subarray(at, at + ZEROS.length);
    if (ZEROS.compare(part, 0, part.length, 0, part.length) !== 0) return false;
  }
  return piece.length >= ZEROS.length;
}
