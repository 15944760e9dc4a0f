// Stores the keys that this device had before its last renewal. The keys are kept until the next renewal, because
// whispers that were encrypted to them may still be on their way.

import { bytes, decodeCbor, encodeCbor, equalRefs, map, oneOf, text } from '@rockpool/protocol';
import type { Platform, StorePort } from '../base/ports.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import type { RowWriter } from '../base/store/row-writer.ts';
import { type Account, loadAccount } from './account.ts';

type Keys = Pick<Account, 'keys' | 'device'>;

const rowSchema = map({ v: oneOf(1), keys: text(64), device: bytes(32) });
const ROW_BYTES_MAX = 256;

export async function loadRetiredKeys(store: StorePort): Promise<Keys | undefined> {
  const row = await store.get(rowKeys.retiredKeys);
  const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
  return decoded?.ok ? decoded.value : undefined;
}

/** Stores `retired` as the retired keys, and deletes the keys that were retired before. */
export async function retireKeys(
  { platform, writer }: { readonly platform: Platform; readonly writer: RowWriter },
  retired: Keys,
): Promise<void> {
  const before = await loadRetiredKeys(platform.store);
  // An interrupted earlier run may already have retired the same keys, which must not be deleted then.
  if (before !== undefined && before.keys !== retired.keys) await platform.keys.remove(before.keys);
  const row = encodeCbor({ v: 1, keys: retired.keys, device: retired.device });
  await writer.put(rowKeys.retiredKeys, row);
}

/**
 * [PER-11] Call this before a new sign-in is stored. The keys of the previous sign-in are kept, because mail encrypted
 * to them may still be waiting.
 */
export async function retireExpiredKeys(
  deps: { readonly platform: Platform; readonly writer: RowWriter },
  account: Account,
): Promise<void> {
  const before = await loadAccount(deps.platform.store);
  if (before === undefined || before.keys === account.keys || !equalRefs(before.user, account.user))
    return;
  if (await deps.platform.keys.load(before.keys)) await retireKeys(deps, before);
}
