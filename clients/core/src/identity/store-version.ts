// Checks the version of a device's store as a whole. Readers treat a row that they cannot decode as absent, and may
// overwrite it. A release that changes the format of existing rows must therefore write a higher version, so that
// earlier releases leave the store untouched. A store without the version row has version 1.

import { decodeCbor, map, oneOf } from '@rockpool/protocol';
import type { StorePort } from '../base/ports.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import { decodeAccount } from './account.ts';

const versionSchema = map({ v: oneOf(1) });

/** Returns whether a newer release has written the store, in which case this release must neither read nor change it. */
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
