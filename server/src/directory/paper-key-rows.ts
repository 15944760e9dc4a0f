// Maintains the index from paper keys to accounts. An account's slot comes from its handle, which the paper key does
// not contain, so these rows belong to the group and not to a slot: a node looks up a paper key once in each group.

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
 * Only a paper key that has signed the chain entry that set it is indexed, because a genesis may name the hash of
 * anybody's paper key.
 */
function provedPaperKey(state: UserState | undefined): Bytes | undefined {
  return state?.recoverySeq === undefined ? undefined : state.recovery;
}
