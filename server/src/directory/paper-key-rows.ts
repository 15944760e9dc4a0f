// Maintains the index from paper keys to accounts. A paper key does not reveal its account's slot, which derives from
// the user handle. So these rows belong to the whole Raft group, and a node searches for a paper key in every group.

import { type Bytes, equalBytes, type UserState } from '@rockpool/protocol';
import { paperKeyKey } from './keys.ts';
import type { Row } from './ports.ts';
import { paperKeyRow } from './rows.ts';

/** Returns the index rows to write when a user's state changes. `after` is undefined if the account is being deleted. */
export function paperKeyRows(
  before: UserState | undefined,
  after: UserState | undefined,
): readonly Row[] {
  const [former, current] = [provedPaperKey(before), provedPaperKey(after)];
  if (former !== undefined && current !== undefined && equalBytes(former, current)) return [];
  const rows: Row[] = [];
  if (former !== undefined) rows.push({ key: paperKeyKey(former), value: null });
  if (current !== undefined && after !== undefined) {
    rows.push({ key: paperKeyKey(current), value: paperKeyRow.encode({ user: after.ref }) });
  }
  return rows;
}

/**
 * A paper key is indexed only if it has signed the chain entry that set it. Without that signature, as in a genesis,
 * an account could claim the hash of somebody else's paper key.
 */
function provedPaperKey(state: UserState | undefined): Bytes | undefined {
  return state?.recoverySeq === undefined ? undefined : state.recovery;
}
