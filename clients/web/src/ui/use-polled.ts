// Provides a hook that polls the engine for a value.

import type { ActionResult } from '@rockpool/client-core';
import { useCallback, useEffect, useState } from 'react';

const POLL_MS = 2_000;

/**
 * Polls a value that is not part of the view, because nothing reports its changes. `read` must keep its identity
 * between renders.
 */
export function usePolled<T>(read: () => Promise<ActionResult<T>>, pollMs = POLL_MS) {
  const [value, setValue] = useState<T>();
  const refresh = useCallback(async () => {
    const result = await read();
    if (result.ok) setValue(result.value);
  }, [read]);
  useEffect(() => {
    void refresh();
    const timer = setInterval(refresh, pollMs);
    return () => clearInterval(timer);
  }, [refresh, pollMs]);
  return { value, refresh };
}
