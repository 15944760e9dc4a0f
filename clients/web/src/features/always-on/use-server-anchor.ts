import { useEffect, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { t } from '../pools/texts.ts';

export function serverAnchorInWords(): string {
  return t('serverAnchor');
}

/** Whether the server's always-on device offers to join pools. Asks only while `isWanted`. */
export function useServerAnchor(isWanted = true): boolean {
  const { rockpool } = useServices();
  const [isOffered, setIsOffered] = useState(false);
  useEffect(() => {
    if (isWanted) void rockpool.hasServerAnchor().then(setIsOffered);
  }, [rockpool, isWanted]);
  return isWanted && isOffered;
}
