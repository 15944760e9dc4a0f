// Decides whether the agent automatically joins the chats and pools to which members invite it, and saves the choice.

import { isStoreBefore040, type StorePort } from '@rockpool/client-core';

const ROW = 'agent/joinsUnasked';

/**
 * An agent that was updated from release 0.3.0 or earlier joins nothing automatically by default, because programs
 * written for those releases rely on that.
 */
export async function joinsUnasked(store: StorePort, chosen?: boolean): Promise<boolean> {
  const row = await store.get(ROW);
  const saved = row && row[0] === 1;
  const joins = chosen ?? saved ?? !(await isStoreBefore040(store));
  if (joins !== saved) await store.write([[ROW, Uint8Array.of(Number(joins))]]);
  return joins;
}
