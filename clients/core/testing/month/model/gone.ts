// Deleted and expired texts are in no store, list or export.

import type { Act, Facts, Message } from './facts.ts';
import {
  hasExpired,
  isContested,
  mayBeDisowned,
  mayBeForked,
  mayBeOverruled,
  mayKeepEdit,
  mayKeepName,
} from './limits.ts';
import type { Screen, Screens, Traces } from './screen.ts';
import { Violation } from './violation.ts';

/** `met`: the devices that have just met, among them this one. */
export function checkGone(facts: Facts, device: string, met: Screens, traces: Traces): void {
  const keptDays = met.get(device)?.keptDays ?? 0;
  for (const [label, place] of traces) {
    const message = facts.texts.get(label)?.message;
    if (message === undefined) continue;
    const isExpired =
      hasExpired(facts, message, keptDays) && !mayKeepEdit(facts, label, device, met);
    const isDeleted =
      (isDeletedOn(facts, message, device) || isKnownAsDeleted(facts, message, met)) &&
      !mayKeepName(facts, message, device, met);
    if (!isExpired && !isDeleted) continue;
    const reason = `${message.label} ${isExpired ? 'has expired' : 'was deleted'}`;
    throw new Violation('gone', `${device} has ${label} in ${place}, although ${reason}`);
  }
}

/** What was disowned stays hidden in the store for 30 days, whatever happens to its message, because a ruling may still keep it. */
export function checkGoneFromDisk(
  facts: Facts,
  device: string,
  met: Screens,
  traces: Traces,
): void {
  const due = [...traces].filter(([label]) => !mayBeDisowned(facts, label));
  checkGone(facts, device, met, new Map(due));
}

/** A message that a device has shown as deleted comes back there only by a person's ruling. */
export function checkStaysDeleted(facts: Facts, device: string, { messages }: Screen): void {
  const back = messages.find(({ label }) => isDeletedOn(facts, facts.message(label), device));
  if (back !== undefined)
    throw new Violation('gone', `${device} has shown ${back.label} as deleted, and shows it again`);
}

function isDeletedOn(facts: Facts, { written, deletions, ids }: Message, device: string): boolean {
  const mayBeUndone = (act: Act) => mayBeOverruled(facts, act) || mayBeForked(facts, act);
  if (mayBeForked(facts, written) || deletions.some(mayBeUndone)) return false;
  return [...ids].some((id) => facts.device(device).deleted.has(id));
}

function isKnownAsDeleted(
  facts: Facts,
  { written, deletions, ids }: Message,
  met: Screens,
): boolean {
  const isSure = (act: Act) => !isContested(facts, act) && !mayBeForked(facts, act);
  if (deletions.length === 0 || !deletions.every(isSure)) return false;
  const isByPresent = deletions.some(
    ({ device, life }) => met.has(device) && facts.lifeOf(device) === life,
  );
  // In a forked log, the id may be that of another message.
  const lines = mayBeForked(facts, written) ? [] : [...met.values()].flatMap((it) => it.deletedIds);
  return isByPresent || lines.some((id) => ids.has(id));
}
