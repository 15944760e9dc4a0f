// A file that somebody had stays on some remaining device, unless it was deleted, has expired, or a person agreed to drop the
// last copy. A device that has not sent it may also leave it to the backup.

import type { Facts, Message } from './facts.ts';
import { mayBeDisowned } from './limits.ts';
import { find, type Screen, type Screens } from './screen.ts';
import { isTooOldSomewhere } from './time-limits.ts';
import { Violation } from './violation.ts';

export class Copies {
  readonly #facts: Facts;
  /** By label: the devices that had the file when they last listed it, by `lifeOf`. Nobody can know that one was set back. */
  readonly #holders = new Map<string, Map<string, string>>();

  /** The files of which a person has dropped a copy after being told that it may be the last. */
  readonly givenUp = new Set<string>();

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  /** A device may give up its copy only while another has one, of whose removal it has not heard. */
  see(
    device: string,
    screen: Screen,
    running: () => Screens,
    isInBackup: (label: string) => boolean,
  ): void {
    const facts = this.#facts;
    const { knownRemovals } = facts.device(device);
    const isThere = (other: string) =>
      ![...knownRemovals].some((it) => !it.isOver && facts.covers(it, other));
    for (const { label, hasContent } of screen.messages) {
      const message = facts.message(label);
      if (!message.isFile) continue;
      const holders = this.#holders.get(label) ?? new Map<string, string>();
      this.#holders.set(label, holders);
      if (hasContent) holders.set(facts.lifeOf(device), device);
      // Others rely on a stolen device too, and cannot know what it drops.
      if (hasContent || !facts.remains(device) || !holders.delete(facts.lifeOf(device))) continue;
      if ([...holders.values()].some(isThere) || this.#mayHaveGone(message)) continue;
      if (message.written.device !== device && isInBackup(label)) continue;
      // Another device may have got it since the last check, and be checked later.
      if ([...running().values()].some((it) => find(it, label)?.hasContent)) continue;
      throw new Violation('kept', `${device} has dropped the last copy of ${label}`);
    }
  }

  #mayHaveGone(message: Message): boolean {
    const facts = this.#facts;
    return (
      this.givenUp.has(message.label) ||
      message.deletions.length > 0 ||
      isTooOldSomewhere(facts, message) ||
      mayBeDisowned(facts, message.label)
    );
  }
}
