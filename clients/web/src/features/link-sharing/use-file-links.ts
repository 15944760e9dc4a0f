import type { FileLinkView } from '@rockpool/client-core';
import { useCallback, useEffect, useState } from 'react';
import { useServices } from '../../services.ts';

/** Links are no part of the view, so nothing reports that one was used. */
const REFRESH_MS = 2_000;

export function useFileLinks() {
  const { rockpool } = useServices();
  const [links, setLinks] = useState<readonly FileLinkView[]>([]);
  const refresh = useCallback(async () => {
    const listed = await rockpool.fileLinks();
    if (listed.ok) setLinks(listed.value);
  }, [rockpool]);
  useEffect(() => {
    void refresh();
    const timer = setInterval(refresh, REFRESH_MS);
    return () => clearInterval(timer);
  }, [refresh]);
  return { links, refresh };
}
