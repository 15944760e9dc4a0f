// What a remaining member has seen stays, once, unless it was deleted, has expired or was disowned.

import { personOf } from '../steps.ts';
import type { Facts } from './facts.ts';
import { mayBeDisowned, mayBeForked, mayBeWithheld, mayLackEdit } from './limits.ts';
import { find, type Screen } from './screen.ts';
import { isTooOldOn } from './time-limits.ts';
import { Violation } from './violation.ts';

/** For the step `shows`, with which a plan says that nobody should have had to be asked, or that they were. */
export function checkShown(device: string, screen: Screen | undefined, label: string): void {
  const shown = screen && find(screen, label);
  if (shown?.isUnconfirmed !== false)
    throw new Violation('stays', `${device} ${shown ? 'marks' : 'lacks'} ${label}`);
}

export function checkStays(facts: Facts, device: string, screen: Screen): void {
  const listed = new Set<string>();
  for (const label of screen.messages.flatMap((shown) => [shown.label, ...shown.edits])) {
    const act = facts.texts.get(label)?.act;
    const mayBeDoubled = act !== undefined && mayBeForked(facts, act);
    if (listed.has(label) && !mayBeDoubled) {
      throw new Violation('stays', `${device} shows ${label} twice`);
    }
    listed.add(label);
  }
  for (const label of facts.device(device).seen) {
    const message = facts.texts.get(label)?.message;
    if (listed.has(label) || message === undefined) continue;
    const mayBeGone =
      message.deletions.length > 0 ||
      isTooOldOn(facts, message, device) ||
      mayBeWithheld(facts, message, personOf(device)) ||
      (label !== message.label && mayLackEdit(facts, message, personOf(device))) ||
      [label, message.label].some((it) => mayBeDisowned(facts, it));
    if (!mayBeGone)
      throw new Violation('stays', `${device} has shown ${label}, and shows it no more`);
  }
}
