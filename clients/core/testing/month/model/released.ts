// What a device may do while it runs 0.2.0 or 0.3.0. These faults cannot be mended there. All else is demanded of it too, and after
// its update everything is. docs/internals/month.md lists them.

import { isEarly, personOf, type Version } from '../steps.ts';
import type { Act, Facts, Message, TimeLimit } from './facts.ts';
import { isContested, mayBeForked, mayBeWithheld } from './limits.ts';
import { thirdPersons } from './private.ts';
import { checkSame } from './same.ts';
import type { Screen, Screens, Shown, Traces } from './screen.ts';
import { isTooOldSomewhere } from './time-limits.ts';

const DAY_MS = 24 * 3_600_000;

export class ReleasedFaults {
  /** The devices that 0.2.0 has removed. It may leave their invites open, and whoever uses one is a member like any other. */
  readonly withOpenInvites = new Set<string>();
  readonly #facts: Facts;
  readonly #versionOf: (device: string) => Version;
  /** The texts that a release may have passed on to somebody who should not get them. */
  readonly #leaked = new Set<string>();
  /** 0.2.0 does not count a whisper as unread if its key comes later, and the update takes over its count. */
  readonly #uncounted = new Set<string>();

  constructor(facts: Facts, versionOf: (device: string) => Version) {
    this.#facts = facts;
    this.#versionOf = versionOf;
  }

  /** The device need not keep what its release may hide. After its update, `same` demands that it gets that again. */
  see(device: string, screen: Screen): void {
    const [facts, version] = [this.#facts, this.#versionOf(device)];
    if (!isEarly(version)) return;
    // Both releases take back an owner's deletion that the remover lacked.
    facts.device(device).deleted.clear();
    const listed = new Set(screen.messages.flatMap(({ label, edits }) => [label, ...edits]));
    for (const [label, { message, act }] of facts.texts) {
      // 0.2.0 hides what the remover lacked, cuts the logs of renewed keys at the wrong place, and drops a forked branch.
      const isCut =
        version === '0.2.0' &&
        [message.written, act].some((it) => isByRemoved(facts, it) || mayBeForked(facts, it));
      // It does not note which records it has shown, so the copy of one that a restored device has moved is news.
      if (version === '0.2.0' && mayBeForked(facts, act)) facts.device(device).read.delete(label);
      if (!listed.has(label)) {
        if (isCut || mayHaveReturnedLimit(facts, message)) facts.device(device).seen.delete(label);
        // A newcomer passes on the headers of what is hidden from them, and 0.2.0 does not say which bodies it lacks.
        if (version === '0.2.0' && isHiddenFromAny(facts, message)) message.claimedBy.add(device);
      } else if (version === '0.2.0' && message.readers?.[1] === personOf(device)) {
        message.readBy.add(personOf(device));
        this.#uncounted.add(label);
      }
    }
  }

  /** The read marks of both releases pass records that the device cannot show. Those of 0.2.0 cover all it holds, with the gaps. */
  read(device: string, read: readonly string[], held: Traces): void {
    const [facts, version] = [this.#facts, this.#versionOf(device)];
    const marked = version === '0.2.0' ? [...held.keys()] : read;
    const acts = marked.flatMap((label) => facts.texts.get(label)?.act ?? []);
    for (const message of facts.messages.values()) {
      const { device: writer, order } = message.written;
      const isPassed = acts.some((it) => it.device === writer && it.order >= order);
      const isAbsent = mayBeAbsent(facts, message);
      if (version === '0.2.0' ? isPassed || isAbsent : isPassed && isAbsent)
        message.readBy.add(personOf(device));
    }
  }

  /** 0.2.0 neither tells its neighbours of a removal nor hears of one from them, and does not end the former keys of a device. */
  mayServe(device: string, other: string, running: readonly string[]): boolean {
    const facts = this.#facts;
    if (this.#versionOf(device) !== '0.2.0' || !facts.hasAccess(device)) return false;
    const remaining = running.filter((name) => facts.remains(name));
    const isCopy = facts.device(other).origin !== other;
    return facts.removals
      .filter((it) => !it.isOver && facts.covers(it, other))
      .some((it) => isCopy || remaining.some((name) => !facts.device(name).knownRemovals.has(it)));
  }

  /** Both releases give a third person all of a chat. */
  mayOpenChat(device: string): boolean {
    const thirds = thirdPersons(this.#facts);
    const isOfTwo = this.#facts.members.has(personOf(device)) && !thirds.includes(personOf(device));
    return isEarly(this.#versionOf(device)) && isOfTwo && thirds.length > 0;
  }

  /** 0.3.0 does not know that a third person is sent only the headers of a chat's past, and counts those as copies. */
  withKnownCopies(device: string, screen: Screen): Screen {
    const facts = this.#facts;
    if (!this.mayOpenChat(device)) return screen;
    const lacking = ({ label }: Shown) =>
      [...facts.devices.keys()].filter((it) =>
        mayBeWithheld(facts, facts.message(label), personOf(it)),
      );
    const known = (it: Shown) => ({ ...it, copies: it.copies - lacking(it).length });
    return { ...screen, messages: screen.messages.map(known) };
  }

  leak(labels: Iterable<string>): void {
    for (const label of labels) this.#leaked.add(label);
  }

  withoutLeaked(traces: Traces): Traces {
    return new Map([...traces].filter(([label]) => !this.#leaked.has(label)));
  }

  /** Beside a release, nothing is compared that a removal touches. Beside 0.2.0, neither are drafts, whispers and unread marks. */
  checkSame(screens: Screens, how?: 'apart'): void {
    const facts = this.#facts;
    const changed = (change: (screen: Screen) => Screen, among = [...screens]) =>
      new Map(among.map(([name, screen]) => [name, change(screen)]));
    const updated = [...screens].filter(([name]) => !isEarly(this.#versionOf(name)));
    const counted = (it: Shown) => (this.#uncounted.has(it.label) ? asRead(it) : it);
    checkSame(
      facts,
      changed((screen) => ({ ...screen, messages: screen.messages.map(counted) }), updated),
      how,
    );
    if (updated.length === screens.size) return;
    const isOldest = [...screens.keys()].some((name) => this.#versionOf(name) === '0.2.0');
    const isTouched = (act: Act) => (isOldest ? isByRemoved : isContested)(facts, act);
    const isComparable = ({ label }: Shown) => {
      const message = facts.message(label);
      // 0.2.0 neither reads nor writes grants.
      if (isOldest && message.readers !== undefined && !message.isNote) return false;
      // 0.2.0 does not fetch again what it has deleted before it heard of a longer limit.
      if (isOldest && isOlderThanAny(facts, message, facts.limits)) return false;
      // A release may have deleted it by a removed device's limit, which no longer counts for the others.
      if (isOlderThanAny(facts, message, facts.limits.filter(isTouched))) return false;
      return !message.acts.some(isTouched) && !mayHaveReturnedLimit(facts, message);
    };
    const comparable = (screen: Screen): Screen => ({
      ...screen,
      // It also lists somebody who has joined again in their former place.
      ...(isOldest && { draft: undefined, members: screen.members.toSorted() }),
      ...(facts.settings.some(isTouched) && { history: '', picture: undefined }),
      ...(facts.limits.some(isTouched) && { keptDays: 0 }),
      messages: screen.messages.filter(isComparable).map(isOldest ? asRead : counted),
    });
    checkSame(facts, changed(comparable));
  }
}

function asRead(shown: Shown): Shown {
  return { ...shown, isUnread: false };
}

/** Its device or person was removed, whenever that was. */
function isByRemoved(facts: Facts, { device }: Act): boolean {
  return facts.removals.some((it) => facts.covers(it, device));
}

/** Both releases apply a time limit again if its change is among what the remover lacked. */
function mayHaveReturnedLimit(facts: Facts, message: Message): boolean {
  const returned = facts.limits.flatMap((it) => (isByRemoved(facts, it) ? [...it.overrules] : []));
  return isOlderThanAny(facts, message, returned);
}

function isOlderThanAny(
  facts: Facts,
  { isNote, times }: Message,
  limits: readonly TimeLimit[],
): boolean {
  const ageMs = facts.nowMs() - Math.min(...times);
  return !isNote && limits.some(({ keptDays }) => keptDays > 0 && ageMs > keptDays * DAY_MS);
}

/** A device may hold its record, and lack the text or the key. */
function mayBeAbsent(facts: Facts, message: Message): boolean {
  return (
    message.readers !== undefined ||
    message.deletions.length > 0 ||
    isTooOldSomewhere(facts, message) ||
    isHiddenFromAny(facts, message)
  );
}

function isHiddenFromAny(facts: Facts, message: Message): boolean {
  return facts.hiddenTimes.some(({ person }) => mayBeWithheld(facts, message, person));
}
