// Chooses safe and unique names for the files in a ZIP file.

import { numberedFileName, safeFileName } from '@rockpool/client-core';

/**
 * Names that other people chose must not lead out of the folder. Duplicates are numbered, because phones give several
 * photos the same name.
 */
export function namesInZip(names: readonly string[]): readonly string[] {
  const used = new Set<string>();
  return names.map((given) => {
    const name = safeFileName(given);
    let free = name;
    for (let count = 2; used.has(free.toLowerCase()); count++) free = numberedFileName(name, count);
    used.add(free.toLowerCase());
    return free;
  });
}
