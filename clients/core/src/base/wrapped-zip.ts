// Reads ZIP files above 4 GiB that lack ZIP64. Their offsets have 32 bits, and begin at zero again.

const WRAP_BYTES = 2 ** 32;

interface Listing<Entry> {
  readonly entries: readonly Entry[];
  /** Makes all later reads of these entries begin so much further into the file. */
  shift(bytes: number): void;
}

/** The entries of a ZIP file, each of which reads from its true place. Each call of `list` must use a reader of its own. */
export async function unwrappedEntries<
  Entry extends { readonly offset: number; readonly compressedSize: number },
>(size: number, list: () => Promise<Listing<Entry>>): Promise<readonly Entry[]> {
  const { entries } = await list();
  if (size <= WRAP_BYTES || entries.some(({ offset }) => offset >= WRAP_BYTES)) return entries;
  const unwrapped: Entry[] = [];
  let [shifted, shift, end] = [entries, 0, 0];
  for (const [at, entry] of entries.entries()) {
    // An entry begins where the one before has ended, apart from their headers.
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
