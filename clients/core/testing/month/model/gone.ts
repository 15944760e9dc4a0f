// Deleted and expired texts are in no store, list or export.

import type { Facts, Message } from './facts.ts';
import { hasExpired, isContested, mayBeForked, mayKeepName } from './limits.ts';
import type { Screens, Traces } from './screen.ts';
import { Violation } from './violation.ts';

/** `met`: the devices that have just met, among them this one. */
export function checkGone(facts: Facts, device: string, met: Screens, traces: Traces): void {
  const keptDays = met.get(device)?.keptDays ?? 0;
  for (const [label, place] of traces) {
    const message = facts.texts.get(label)?.message;
    if (message === undefined || mayKeepName(facts, message, device)) continue;
    const isExpired = hasExpired(facts, message, keptDays);
    if (!isExpired && !isKnownAsDeleted(facts, message, met)) continue;
    const reason = `${message.label} ${isExpired ? 'has expired' : 'was deleted'}`;
    throw new Violation('gone', `${device} has ${label} in ${place}, although ${reason}`);
  }
}

function isKnownAsDeleted(facts: Facts, { deletions, ids }: Message, met: Screens): boolean {
  const isSure = deletions.every((it) => !isContested(facts, it) && !mayBeForked(facts, it));
  const isShownSo = [...met.values()].some(({ deletedIds }) =>
    deletedIds.some((id) => ids.has(id)),
  );
  return isSure && (isShownSo || deletions.some(({ device }) => met.has(device)));
}
