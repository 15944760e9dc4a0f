// The version of a device's store as a whole. Readers take a row that they cannot decode for absent, and may replace it.
// So a release that changes the form of existing rows must write a higher version, and earlier releases leave that store
// untouched. A store without the row has version 1.

import { decodeCbor, map, oneOf } from '@rockpool/protocol';
import type { StorePort } from '../base/ports.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import { decodeAccount } from './account.ts';

const versionSchema = map({ v: oneOf(1) });

/** Whether a newer version has written this store, so that this one must neither read nor change it. */
export async function isNewerStore(store: StorePort): Promise<boolean> {
  const [version, account] = await Promise.all([
    store.get(rowKeys.storeVersion),
    store.get(rowKeys.account),
  ]);
  const rows = [
    version && decodeCbor(version, versionSchema, version.length),
    account && decodeAccount(account),
  ];
  return rows.some((row) => row?.ok === false && row.isNewer);
}
