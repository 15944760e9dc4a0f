// Canaries are random texts that tests enter in the client. Servers must never receive them, so the tests search for them
// in the servers' files and logs. Compression does not change random text.
import { randomBytes } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Creates a random text that is short enough for every field. */
export function canary(kind: string): string {
  return `${kind} ${randomBytes(8).toString('hex')}`;
}

export interface CanarySearch {
  readonly bytesRead: number;
  /** One line per canary that was found, with its location. */
  readonly finds: readonly string[];
}

/** Contents to search in addition to the files, by name. */
export type Places = Readonly<Record<string, string | Buffer>>;

/** Searches for the canaries in all files of the directory and in `places`. A Buffer is searched for as it is. */
export async function searchCanaries(
  canaries: readonly (string | Buffer)[],
  directory: string,
  places: Places,
): Promise<CanarySearch> {
  const needles = canaries.flatMap((it) =>
    typeof it === 'string'
      ? encodings(it).map((bytes) => ({ text: it, bytes }))
      : { text: it.toString('hex'), bytes: it },
  );
  const finds: string[] = [];
  let bytesRead = 0;
  const search = (place: string, bytes: Buffer): void => {
    bytesRead += bytes.length;
    for (const needle of needles) {
      if (bytes.includes(needle.bytes)) finds.push(`"${needle.text}" in ${place}`);
    }
  };
  for (const [place, content] of Object.entries(places)) search(place, Buffer.from(content));
  const searched = new Set<string>();
  // LevelDB may replace files during the search, so list the files again until all could be read.
  for (let isMissing = true; isMissing; ) {
    isMissing = false;
    for (const path of await filesBelow(directory)) {
      if (searched.has(path)) continue;
      const bytes = await readFile(path).catch(undefinedIfMissing);
      isMissing ||= bytes === undefined;
      if (bytes === undefined) continue;
      searched.add(path);
      search(path, bytes);
    }
  }
  return { bytesRead, finds };
}

async function filesBelow(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
}

function undefinedIfMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

/** The encodings of the random part: Latin-1, UTF-16, and base64 at each offset. */
function encodings(text: string): Buffer[] {
  const [, random = text] = text.split(' ');
  const base64 = [0, 1, 2].map((offset) =>
    // Omit the characters at both ends, because they also depend on the adjacent bytes.
    Buffer.concat([Buffer.alloc(offset), Buffer.from(random)])
      .toString('base64')
      .slice(offset + 1, -4),
  );
  return [
    Buffer.from(random),
    Buffer.from(random, 'utf16le'),
    ...base64.map((encoded) => Buffer.from(encoded)),
  ];
}
