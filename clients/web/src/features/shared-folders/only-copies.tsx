// Names the shared folders whose only copy is on a given computer.

import type { Id } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Caution } from '../../ui/caution.tsx';
import { listInWords } from '../../ui/words.ts';
import { t } from './state-words.ts';

export function OnlyCopies({ deviceId }: { readonly deviceId: Id }) {
  const { rockpool } = useServices();
  const { pools, ownPool } = useView();
  // Private chats are skipped, because they have no records of their folders.
  const ids = [...pools, ...(ownPool ? [ownPool] : [])]
    .flatMap(({ id, chat }) => (chat ? [] : id))
    .sort()
    .join();
  const [names, setNames] = useState<readonly string[]>([]);
  useEffect(() => {
    let isWanted = true;
    // Failures are ignored, because a pool that cannot be opened shows its own error.
    void Promise.all(ids.split(',').map((id) => rockpool.foldersOnlyOn(id, deviceId))).then(
      (all) => {
        if (isWanted) setNames(all.flatMap((it) => (it.ok ? it.value : [])));
      },
    );
    return () => {
      isWanted = false;
    };
  }, [rockpool, ids, deviceId]);
  return (
    <div role="status" className="synced-status">
      {names.length > 0 && <Caution>{t('onlyCopies', { names: listInWords(names) })}</Caution>}
    </div>
  );
}
