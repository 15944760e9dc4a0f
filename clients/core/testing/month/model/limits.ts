// The exceptions to the properties. Some are limits of the design, and some are the first two known faults of restored
// devices in docs/known-faults.md. The model does not allow the other faults on that page, so one or two in a hundred
// new seeds fail, by such a fault or by a gap in the model. Most of those seeds have a restored device.
//
// The model does not check that newcomers do lack a hidden history, unless a plan has the step `lacks`.

import { personOf } from '../steps.ts';
import type { Act, Facts, Message, Removal } from './facts.ts';
import type { Screen, Screens, Traces } from './screen.ts';

const DAY_MS = 24 * 3_600_000;
/** A running device looks for expired messages every ten minutes. */
const EXPIRY_LAG_MS = 11 * 60_000;

/** A device deletes nothing for so long while another one names records that do not come. */
export const EXPIRY_PAUSE_MS = 5 * 60_000;

export function hasExpired(facts: Facts, { isNote, times }: Message, keptDays: number): boolean {
  const ageMs = facts.nowMs() - Math.max(...times);
  return !isNote && keptDays > 0 && ageMs > keptDays * DAY_MS + EXPIRY_LAG_MS;
}

/** A device has what has expired, and may be waiting for the other branch of a forked log. `stored`: by device. */
export function mayPauseExpiry(
  facts: Facts,
  screens: Screens,
  stored: ReadonlyMap<string, Traces>,
): boolean {
  const mayHaveFork = [...facts.devices.values()].some(({ setBackTo }) => setBackTo !== undefined);
  const isLate = ([device, { keptDays }]: [string, Screen]) =>
    [...(stored.get(device)?.keys() ?? [])].some((label) => {
      const message = facts.texts.get(label)?.message;
      return message !== undefined && hasExpired(facts, message, keptDays);
    });
  return mayHaveFork && [...screens].some(isLate);
}

/** One device may have deleted it a few minutes before the others. */
export function isExpiring(facts: Facts, message: Message, keptDays: number): boolean {
  const ageMs = facts.nowMs() - Math.min(...message.times);
  return keptDays > 0 && ageMs > keptDays * DAY_MS && !hasExpired(facts, message, keptDays);
}

/** It is from a time when the person was no member, and an owner had hidden the history from newcomers. */
export function mayBeWithheld(facts: Facts, { isNote, times }: Message, person: string): boolean {
  return (
    !isNote &&
    facts.hiddenTimes.some(
      (it) =>
        it.person === person && Math.max(...times) >= it.fromMs && Math.min(...times) < it.toMs,
    )
  );
}

/** [BOX-9] Nor does the mailbox bring a person who has returned what is from their earlier membership. A connection does. */
export function mayLackMailboxKey(
  facts: Facts,
  { isNote, times }: Message,
  person: string,
): boolean {
  const isLater = (toMs: number) => Math.min(...times) < toMs;
  return !isNote && facts.hiddenTimes.some((it) => it.person === person && isLater(it.toMs));
}

/** One of its edits is from such a time, so a person who has returned sees the text that they knew. */
export function mayLackEdit(facts: Facts, message: Message, person: string): boolean {
  const edits = [...facts.texts.values()].filter((it) => it.message === message);
  return edits.some(({ act }) =>
    mayBeWithheld(facts, { ...message, times: new Set([act.timeMs]) }, person),
  );
}

/** [CON-5] A device that has never had the message does not know its age, so its edit goes by the edit's own time. */
export function mayKeepEdit(facts: Facts, label: string, device: string, met: Screens): boolean {
  const { message, act } = facts.texts.get(label) ?? {};
  if (message === undefined || act === undefined || act === message.written) return false;
  const sources = isContested(facts, message.written) ? [device] : [...met.keys()];
  const isKnown = sources.some((it) => message.shownOn.has(facts.lifeOf(it)));
  const edit = { ...message, times: new Set([act.timeMs]) };
  return !isKnown && !hasExpired(facts, edit, met.get(device)?.keptDays ?? 0);
}

/** The removals of its device or person that came later, or of which the device did not know yet. */
export function removalsAfter(facts: Facts, { device, knownRemovals }: Act): readonly Removal[] {
  return facts.removals.filter((it) => facts.covers(it, device) && !knownRemovals.has(it));
}

/** Whoever has removed its device or person may have lacked it. */
export function isContested(facts: Facts, act: Act): boolean {
  return removalsAfter(facts, act).some(({ stored }) => !stored.has(act.order));
}

export function mayBeDisowned(facts: Facts, label: string): boolean {
  const act = facts.texts.get(label)?.act;
  if (act === undefined || !isContested(facts, act)) return false;
  return facts.disownings.some((it) => it.person === personOf(act.device) && !it.spared.has(label));
}

/** A person has ruled against what the remover lacked of its author. */
export function mayBeOverruled(facts: Facts, act: Act): boolean {
  const isAuthor = ({ person }: { readonly person: string }) => person === personOf(act.device);
  return isContested(facts, act) && facts.disownings.some(isAuthor);
}

/** A device that was set back to a backup may have written two records for one place, until it meets those who hold both. */
export function mayBeForked(facts: Facts, { device, keys, order, isAhead }: Act): boolean {
  const { setBackTo } = facts.device(device);
  return setBackTo?.keys === keys && (order > setBackTo.order || isAhead);
}

/** The person's history of files and links names it, but its message may never come here to tell that it was deleted. */
export function mayKeepName(facts: Facts, message: Message, device: string, met: Screens): boolean {
  const { isFile, written, shownOn } = message;
  const hasNoSource = ![...shownOn.values()].some((other) => met.has(other));
  const mayNotCome = hasNoSource || isContested(facts, written) || mayBeForked(facts, written);
  const isOnOwn = [...shownOn.values()].some((other) => personOf(other) === personOf(device));
  return isFile && mayNotCome && isOnOwn && !shownOn.has(facts.lifeOf(device));
}

/** After its keys have expired, a device is a new one, and does not count its earlier messages as waiting until it hears of them. */
export function isOfExpiredSignIn(facts: Facts, { device, order }: Act): boolean {
  return order < (facts.device(device).signedInAgain?.order ?? 0);
}
