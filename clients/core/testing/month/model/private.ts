// Nothing of a pool shows in another one, or reaches somebody who was never in it. Nor does a chat's past reach a third person.

import { personOf } from '../steps.ts';
import type { Facts } from './facts.ts';
import type { Screen, Traces } from './screen.ts';
import { Violation } from './violation.ts';

export function checkBelongs(facts: Facts, device: string, screen: Screen): void {
  const foreign = screen.messages.find(({ label }) => !facts.messages.has(label));
  if (foreign === undefined) return;
  throw new Violation('private', `${device} shows ${foreign.label} in another pool than its own`);
}

export function checkOutsider(facts: Facts, device: string, traces: Traces): void {
  const person = personOf(device);
  const wasIn = facts.removals.some(({ of, finders }) => of === person || finders.has(person));
  if (wasIn || facts.members.has(person)) return;
  for (const [label, place] of traces) {
    if (!facts.texts.has(label)) continue;
    throw new Violation('private', `${device} has ${label} in ${place}, and was never in its pool`);
  }
}

/** For the step `lacks`, with which a plan says that the history is hidden from a newcomer. */
export function checkLacks(device: string, label: string, traces: Traces): void {
  const place = traces.get(label);
  if (place !== undefined) throw new Violation('private', `${device} has ${label} in ${place}`);
}

/** [CHAT-7] Whoever is in a chat beside its first two people. */
export function thirdPersons(chat: Facts): readonly string[] {
  return [...chat.members].slice(2);
}

export function checkThirdPerson(chat: Facts, device: string, traces: Traces): void {
  const joined = chat.hiddenTimes.find(({ person }) => person === personOf(device));
  for (const [label, place] of traces) {
    const act = chat.texts.get(label)?.act;
    if (joined === undefined || act === undefined || act.timeMs >= joined.toMs) continue;
    throw new Violation('private', `${device} has ${label} of a private chat in ${place}`);
  }
}
