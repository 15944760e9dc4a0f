// Tracks files that were chosen for a shared folder but never added. A phone may close the page while it adds them, so
// their names are stored first, and the next page load can say which files are missing.

import type { Id, Rockpool } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { PAGE_ID } from '../../shell/composer/ended-pages.ts';

const PREFIX = 'folder-';
let count = 0;

/**
 * Stores the files' names. Resolves to one function per file, which deletes the stored name. Call it once the file is
 * added, or once the person knows that it was not.
 */
export function storeNames(rockpool: Rockpool, poolId: Id, folder: Id, files: readonly File[]) {
  const noting = files.map(async ({ name }) => {
    const key = `${PREFIX}${PAGE_ID}-${count++}`;
    // The composer's outbox uses the same store, but skips this `note` because it has no `v` field.
    const note = new TextEncoder().encode(JSON.stringify({ folder, name }));
    await rockpool.keepOutgoing(poolId, key, note);
    return () => rockpool.forgetOutgoing(poolId, key);
  });
  return Promise.all(noting);
}

interface Unadded {
  readonly key: string;
  readonly folder: Id;
  readonly name: string;
}

/** Returns the files that other page loads chose for the pool's folders, but did not add. */
export function useUnadded(poolId: Id, hasFolders: boolean) {
  const { rockpool } = useServices();
  const [read, setRead] = useState<{ poolId?: Id; files: readonly Unadded[] }>({ files: [] });
  useEffect(() => {
    if (!hasFolders) return;
    void rockpool.listOutgoing().then((listed) => {
      const files = (listed.ok ? listed.value : [])
        .filter(
          (it) => it.poolId === poolId && it.key.startsWith(PREFIX) && !it.key.includes(PAGE_ID),
        )
        .map(({ key, note }): Unadded => ({ key, ...JSON.parse(new TextDecoder().decode(note)) }));
      setRead({ poolId, files });
    });
  }, [rockpool, poolId, hasFolders]);
  const files = read.poolId === poolId ? read.files : [];
  const forget = () => {
    for (const { key } of files) void rockpool.forgetOutgoing(poolId, key);
    setRead({ files: [] });
  };
  return { files, forget };
}
