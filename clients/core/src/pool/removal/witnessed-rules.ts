// [REC-18] Accepts from a peer a removed owner's unconfirmed settings, if they are cautious: if they hide the history
// or keep messages for longer. Records beyond a removed log's end are normally refused. Without this exception, the
// device would pass on messages that those settings hide, and delete messages that they keep.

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

/** Accepts any time limit for messages, because only `Rules` can tell whether it is longer than the previous limit. */
function mayBeCautious(record: Pick<StoredRecord, 'header' | 'wire'>): boolean {
  const body = secondBodyOf(record);
  const rule = body?.kind === 'setting' ? parseRule(body.key, body.value) : undefined;
  return rule?.history === 'sinceJoining' || rule?.keptDays !== undefined;
}
