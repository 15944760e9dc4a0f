import { useEffect, useState } from 'react';
import { useServices } from '../../services.ts';

export const SERVER_ANCHOR_WORDS =
  'That is a device of whoever runs this server. It becomes a member, and can read everything that it keeps.';

/** Whether the server's always-on device offers to join pools. Asks only while `isWanted`. */
export function useServerAnchor(isWanted = true): boolean {
  const { rockpool } = useServices();
  const [isOffered, setIsOffered] = useState(false);
  useEffect(() => {
    if (isWanted) void rockpool.hasServerAnchor().then(setIsOffered);
  }, [rockpool, isWanted]);
  return isWanted && isOffered;
}
