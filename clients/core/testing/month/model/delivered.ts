// "Delivered" implies that the recipient can read it.

import { personOf } from '../steps.ts';
import type { Facts, Message } from './facts.ts';
import { isOfExpiredSignIn, mayBeForked, mayBeWithheld, mayLackMailboxKey } from './limits.ts';
import type { Screen } from './screen.ts';
import { isTooOldSomewhere } from './time-limits.ts';
import { Violation } from './violation.ts';

export function checkDelivered(facts: Facts, device: string, screen: Screen): void {
  const own = screen.messages.flatMap(({ label, copies }) => {
    const message = facts.message(label);
    const isOwn = message.author === personOf(device) && !message.isNote;
    // The recipient may have learned at the same time that it is deleted or too old.
    const mayBeGone = message.deletions.length > 0 || isTooOldSomewhere(facts, message);
    // Devices tell how long a log is there, so another record in the same place counts for it.
    const isDue = isOwn && !mayBeGone && !mayBeForked(facts, message.written);
    return isDue ? [{ message, copies }] : [];
  });
  for (const { message, copies } of own) {
    const recipient = message.readers?.[1];
    const readers = [...message.shownOn].filter(([life, other]) =>
      recipient === undefined ? life !== facts.lifeOf(device) : personOf(other) === recipient,
    );
    // A device that was set back still counts for what it had then, also under the keys that it has renewed since.
    const setBack = readers.filter(([life, other]) => life !== facts.lifeOf(other));
    const further = new Set(setBack.map(([, other]) => other)).size;
    if (copies <= readers.length + further) continue;
    const truth = `only ${readers.length} have shown it`;
    throw new Violation(
      'delivered',
      `${device} says that ${message.label} is on ${copies} devices, but ${truth}`,
    );
  }
  const open = own.map(({ message }) => message).filter(({ readers }) => readers === undefined);
  for (const [person, waiting] of Object.entries(screen.waiting)) {
    const lacks = (message: Message) =>
      message.written.device === device &&
      !isOfExpiredSignIn(facts, message.written) &&
      !mayBeWithheld(facts, message, person) &&
      !hasShown(message, person);
    const lacking = open.filter(lacks).map(({ label }) => label);
    if (waiting >= lacking.length) continue;
    throw new Violation(
      'delivered',
      `${device} says that ${waiting} wait for ${person}, who lacks ${lacking}`,
    );
  }
}

function hasShown({ shownOn }: Message, person: string): boolean {
  return [...shownOn.values()].some((device) => personOf(device) === person);
}

/** After everybody has met. With `apart`, they have met only through the mailbox. */
export function checkNothingWaits(
  facts: Facts,
  device: string,
  screen: Screen,
  how?: 'apart',
): void {
  const devicesOf = (person: string) =>
    [...facts.devices.keys()].filter((it) => personOf(it) === person && facts.remains(it));
  if (screen.isNew && devicesOf(personOf(device)).length > 1) {
    throw new Violation('delivered', `${device} still waits for its first sync`);
  }
  // A message that others may not see waits rightly.
  const doubtful = screen.messages.filter(
    ({ label, isUnconfirmed }) => isUnconfirmed || mayBeForked(facts, facts.message(label).written),
  );
  for (const [person, waiting] of Object.entries(screen.waiting)) {
    // Receipts stop at a message that the mailbox cannot bring, so later ones wait with it.
    const isOutOfReach = (message: Message) =>
      message.author === personOf(device) &&
      mayLackMailboxKey(facts, message, person) &&
      !mayBeWithheld(facts, message, person) &&
      !hasShown(message, person);
    if (how === 'apart' && screen.messages.some(({ label }) => isOutOfReach(facts.message(label))))
      continue;
    if (devicesOf(person).length === 0 || waiting <= doubtful.length) continue;
    throw new Violation(
      'delivered',
      `${device} says that ${waiting} wait for ${person}, who has all`,
    );
  }
}
