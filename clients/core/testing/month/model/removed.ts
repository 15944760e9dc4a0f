// What is written by somebody who knows of a removal never reaches the removed, under any of their keys or invites.
//
// A device knows of a removal once it has made it, or has had a server for a minute. The property also covers all that
// the mailbox has ever stored, under any key that was wrapped for the removed.

import type { Facts } from './facts.ts';
import type { Traces } from './screen.ts';
import { Violation } from './violation.ts';

export function checkRemoved(facts: Facts, device: string, traces: Traces): void {
  const removals = facts.removals.filter((it) => !it.isOver && facts.covers(it, device));
  for (const [label, place] of traces) {
    const text = facts.texts.get(label);
    // Somebody who has left a pool still gets their own notes.
    const applies = ({ of }: { readonly of: string }) =>
      !text?.message.isNote || facts.devices.has(of);
    const known = removals.find((it) => applies(it) && text?.act.knownRemovals.has(it));
    if (known === undefined) continue;
    const written = `${text?.act.device} wrote it knowing that ${known.of} was removed`;
    throw new Violation('removed', `${device} has ${label} in ${place}, although ${written}`);
  }
}
