// A hook that polls the nodes for the administrator's page.

import type { ActionError, AdminAnswer } from '@rockpool/client-core';
import type { AdminRequest } from '@rockpool/protocol';
import { useEffect, useRef, useState } from 'react';
import { useServices } from '../../platform/services.ts';

const ASK_EVERY_MS = 2_000;

/** Repeats a request while the tab is visible, and returns the latest answer. After a failure, the previous answer is kept. */
export function usePolledAnswer(request: AdminRequest) {
  const { rockpool } = useServices();
  const [state, setState] = useState<AdminAnswer & { readonly error?: ActionError }>({});
  const askNow = useRef(async () => {});
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let newest = 0;
    const ask = async () => {
      clearTimeout(timer);
      const turn = ++newest;
      const result = document.hidden ? undefined : await rockpool.administer(request);
      if (turn !== newest) return;
      if (result) setState((last) => (result.ok ? result.value : { ...last, error: result.error }));
      timer = setTimeout(ask, ASK_EVERY_MS);
    };
    askNow.current = ask;
    void ask();
    return () => {
      askNow.current = async () => {};
      newest += 1;
      clearTimeout(timer);
    };
  }, [rockpool, request]);
  return { ...state, refresh: () => askNow.current() };
}
