// Each message is unread until the person had it on a screen or went past it, and what a device has shown as read stays so.

import { personOf } from '../steps.ts';
import type { Facts, Message } from './facts.ts';
import type { Screen } from './screen.ts';
import { Violation } from './violation.ts';

export function checkUnread(facts: Facts, device: string, screen: Screen, isChat = false): void {
  const person = personOf(device);
  const isOfChat = isChat && facts.absences.slice(0, 2).some((it) => it.person === person);
  const inPool = screen.messages.filter(({ label }) => !facts.message(label).isNote);
  for (const { label, isUnread } of inPool) {
    const message = facts.message(label);
    if (isUnread && (facts.device(device).read.has(label) || message.author === person)) {
      throw new Violation(
        'unread',
        `${device} shows ${label} as unread, although it was read there`,
      );
    }
    const mayBeRead =
      message.readBy.has(person) || (!isOfChat && isHistory(facts, message, person));
    if (!isUnread && !mayBeRead) {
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

export function checkHistoryRead(facts: Facts, device: string, screen: Screen): void {
  const first = facts.absences.find(({ person }) => person === personOf(device));
  for (const { label, isUnread } of screen.messages) {
    const { written, readers } = facts.message(label);
    const isBefore = readers === undefined && written.timeMs < (first?.toMs ?? 0);
    // A message that its device writes again is a new record, which may be from after the join.
    const mayBeNewer = written.isAhead || facts.device(written.device).restores > 0;
    if (isUnread && isBefore && !mayBeNewer)
      throw new Violation('unread', `${device} shows ${label} as unread, although it is history`);
  }
}

/** Whether the conversation shows it above the person's join. */
function isHistory(facts: Facts, { times, readers }: Message, person: string): boolean {
  const isDuring = ({ fromMs, toMs }: Facts['absences'][number]) =>
    [...times].some((timeMs) => timeMs >= fromMs && timeMs < toMs);
  return readers === undefined && facts.absences.some((it) => it.person === person && isDuring(it));
}
