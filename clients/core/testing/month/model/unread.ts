// Each message is unread until the person had it on a screen or went past it, and what a device has shown as read stays so.

import { personOf } from '../steps.ts';
import type { Facts } from './facts.ts';
import type { Screen } from './screen.ts';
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
    if (!isUnread && !message.readBy.has(person)) {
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

/** For devices that have never run a released version, because those count history as unread. */
export function checkHistoryRead(facts: Facts, device: string, screen: Screen): void {
  for (const { label, isUnread } of screen.messages) {
    const { historyFor, written } = facts.message(label);
    // A message that its device writes again is a new record, which may be from after the join.
    const mayBeNewer = written.isAhead || facts.device(written.device).restores > 0;
    if (isUnread && historyFor.has(personOf(device)) && !mayBeNewer)
      throw new Violation('unread', `${device} shows ${label} as unread, although it is history`);
  }
}
