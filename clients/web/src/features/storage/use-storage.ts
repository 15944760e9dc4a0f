import type { ActionResult, StorageView } from '@rockpool/client-core';
import { useCallback, useEffect, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { useAction } from '../../ui/use-action.ts';

/** Use and settings are no part of the view. They are read again after each `change`, and every `refreshMs`. */
export function useStorage(refreshMs?: number) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [read, setRead] = useState<ActionResult<StorageView>>();
  const refresh = useCallback(() => rockpool.storage().then(setRead), [rockpool]);
  useEffect(() => {
    void refresh();
    if (refreshMs === undefined) return;
    const timer = setInterval(refresh, refreshMs);
    return () => clearInterval(timer);
  }, [refresh, refreshMs]);
  return {
    storage: read?.ok ? read.value : undefined,
    busy,
    error: error ?? (read?.ok === false ? read.error : undefined),
    change: <T>(action: () => Promise<ActionResult<T>>) => run(() => action().finally(refresh)),
  };
}
