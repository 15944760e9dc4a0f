// [REC-18] A device that knows of a removal refuses the rules that the remover lacked. It would then pass on what those hide, and
// delete what they keep. So it takes such rules from a witness, as unconfirmed.

import { decodeAnyRecord, type WireRecord } from '@rockpool/protocol';
import { logKeyOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { parseRule } from '../rules/rules.ts';

/** Ignores all other records. */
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

/** Whether a time limit is longer than the one before, only `Rules` can tell. */
function mayBeCautious(record: Pick<StoredRecord, 'header' | 'wire'>): boolean {
  const body = secondBodyOf(record);
  const rule = body?.kind === 'setting' ? parseRule(body.key, body.value) : undefined;
  return rule?.history === 'sinceJoining' || rule?.keptDays !== undefined;
}
