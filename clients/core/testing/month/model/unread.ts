// Each message is unread until the person had it on a screen, and what a device has shown as read stays so.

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
