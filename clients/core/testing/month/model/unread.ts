// Each message is unread until the person had it on a screen, and what a device has shown as read stays so.

import { personOf } from '../steps.ts';
import type { Facts, Message } from './facts.ts';
import { isContested } from './limits.ts';
import type { Screen } from './screen.ts';
import { isTooOldSomewhere } from './time-limits.ts';
import { Violation } from './violation.ts';

export function checkUnread(facts: Facts, device: string, screen: Screen): void {
  const person = personOf(device);
  const inPool = screen.messages.filter(({ label }) => !facts.message(label).isNote);
  for (const { label, isUnread } of inPool) {
    const message = facts.message(label);
    if (isUnread && (facts.device(device).read.has(label) || message.author === person)) {
      throw new Violation(
        'unread',
        `${device} shows ${label} as unread, although it was read there`,
      );
    }
    // A read mark also covers earlier messages that are expired or deleted. Such a message can come back, and then counts as
    // read: if the time limit was lifted, or if the device that deleted it is removed.
    const mayHaveReturned =
      isTooOldSomewhere(facts, message) || message.deletions.some((it) => isContested(facts, it));
    const mayBePassed = mayHaveReturned || isOvertaken(facts, message, person);
    if (!isUnread && !message.readBy.has(person) && !mayBePassed) {
      throw new Violation(
        'unread',
        `${device} shows ${label} as read, but ${person} has not seen it`,
      );
    }
  }
  const unread = inPool.filter(({ isUnread }) => isUnread).length;
  if (unread !== screen.unread) {
    throw new Violation('unread', `${device} counts ${screen.unread} unread, and lists ${unread}`);
  }
}

/** A whisper that opens only after a later one of the same device was read counts as read (ADR 0047). */
function isOvertaken(facts: Facts, { readers, written }: Message, person: string): boolean {
  const isLater = (other: Message) =>
    other.readers !== undefined &&
    other.written.device === written.device &&
    other.written.order > written.order;
  const later = readers === undefined ? [] : [...facts.messages.values()].filter(isLater);
  return later.some(({ readBy }) => readBy.has(person));
}
