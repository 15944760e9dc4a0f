// Reads ZIP files above 4 GiB that lack ZIP64, whose 32-bit offsets wrap around to zero.

const WRAP_BYTES = 2 ** 32;

interface Listing<Entry> {
  readonly entries: readonly Entry[];
  /** Adds `bytes` to the file offset of all later reads of these entries. */
  shift(bytes: number): void;
}

/**
 * Resolves with the entries of a ZIP file, each of which reads from its true offset. Each call of `list` must use a
 * reader of its own.
 */
export async function unwrappedEntries<
  Entry extends { readonly offset: number; readonly compressedSize: number },
>(size: number, list: () => Promise<Listing<Entry>>): Promise<readonly Entry[]> {
  const { entries } = await list();
  if (size <= WRAP_BYTES || entries.some(({ offset }) => offset >= WRAP_BYTES)) return entries;
  const unwrapped: Entry[] = [];
  let [shifted, shift, end] = [entries, 0, 0];
  for (const [at, entry] of entries.entries()) {
    // An entry starts roughly where the previous one ends, so the difference shows how often its offset has wrapped.
    const missing = Math.round((end - entry.offset) / WRAP_BYTES) * WRAP_BYTES;
    if (missing > shift && missing + entry.offset < size) {
      const listing = await list();
      listing.shift(missing);
      [shifted, shift] = [listing.entries, missing];
    }
    unwrapped.push(shifted[at] ?? entry);
    end = shift + entry.offset + entry.compressedSize;
  }
  return unwrapped;
}
