// [REC-18] Accepts cautious rules from a witness, as unconfirmed records. A device that knows of a removal refuses the
// settings that the remover lacked. Without this module, the device would pass on messages that those settings hide,
// and delete messages that they keep.

import { decodeAnyRecord, type WireRecord } from '@rockpool/protocol';
import { logKeyOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { parseRule } from '../rules/rules.ts';

/** Applies the cautious settings among these records, and ignores all other records. */
export async function applyWitnessedRules(
  logs: Pick<PoolLogs, 'addFromPeer' | 'ends'>,
  wires: readonly WireRecord[],
): Promise<void> {
  const rules = wires.filter((wire) => {
    const signed = decodeAnyRecord(wire.record);
    if (!signed.ok) return false;
    const { header } = signed.value;
    const logKey = logKeyOf(header.device, header.incarnation);
    const isBeyondEnd = header.seq >= (logs.ends.removalEndOf(logKey)?.count ?? Infinity);
    return isBeyondEnd && !logs.ends.disowns({ logKey, header }) && mayBeCautious({ header, wire });
  });
  if (rules.length > 0) await logs.addFromPeer(rules, 'witness');
}

/** Any time limit passes this check, because only `Rules` can tell whether the limit is longer than the previous limit. */
function mayBeCautious(record: Pick<StoredRecord, 'header' | 'wire'>): boolean {
  const body = secondBodyOf(record);
  const rule = body?.kind === 'setting' ? parseRule(body.key, body.value) : undefined;
  return rule?.history === 'sinceJoining' || rule?.keptDays !== undefined;
}
