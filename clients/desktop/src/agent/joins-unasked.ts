// Whether the agent joins the chats and pools to which members invite it. The choice is saved.

import { isStoreBefore040, type StorePort } from '@rockpool/client-core';

const ROW = 'agent/joinsUnasked';

/** Programs of releases up to 0.3.0 count on an agent that joins nothing by itself, so one that is updated from there stays so. */
export async function joinsUnasked(store: StorePort, chosen?: boolean): Promise<boolean> {
  const row = await store.get(ROW);
  const saved = row && row[0] === 1;
  const joins = chosen ?? saved ?? !(await isStoreBefore040(store));
  if (joins !== saved) await store.write([[ROW, Uint8Array.of(Number(joins))]]);
  return joins;
}
