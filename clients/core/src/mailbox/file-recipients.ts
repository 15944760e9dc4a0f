// [BOX-17] Works out who lacks an offered file. An instance serves one pass over the files, so that the devices are
// listed only once per pass.

import type { OpenPool } from '../pool/open-pool.ts';
import { STATUS_FILES_MAX } from './limits.ts';
import type { Needs } from './needs.ts';
import { isRecent, type OfferedFile } from './offers.ts';
import type { Statuses } from './statuses.ts';

/** Each recipient is a list of device ids (hex), and counts as having a file if any of those devices has it. */
type Recipients = readonly (readonly string[])[];

interface Deps {
  readonly openPool: OpenPool;
  readonly statuses: Statuses;
  readonly needs: Needs;
}

export class FileRecipients {
  readonly #deps: Deps;
  /** The map's key is the user to whom a file is whispered, or undefined for files that are not whispered. */
  readonly #recipients = new Map<string | undefined, Recipients>();
  readonly #isAway = new Map<string, boolean>();

  /**
   * A device's status in the mailbox lists only its newest STATUS_FILES_MAX files. For each device whose list is full,
   * this has the time of the oldest file in it.
   */
  readonly #oldestInStatusMs = new Map<string, number>();

  constructor(deps: Deps, offers: readonly OfferedFile[]) {
    this.#deps = deps;
    for (const [device, { has }] of deps.statuses.all) {
      if (has.size < STATUS_FILES_MAX) continue;
      const named = offers.find((it) => isRecent(deps.openPool, it) && has.has(it.tagHex));
      if (named) this.#oldestInStatusMs.set(device, named.entry.timeMs);
    }
  }

  readonly isAway = (device: string): boolean => {
    const isAway = this.#isAway.get(device) ?? this.#deps.needs.isAway(device);
    this.#isAway.set(device, isAway);
    return isAway;
  };

  /** Returns the recipients that have no device known to have the file. */
  without({ entry, tagHex }: OfferedFile): Recipients {
    const isInStatus = (device: string) => this.#deps.statuses.all.get(device)?.has.has(tagHex);
    if ('recipients' in entry) {
      const named = entry.recipients();
      // `anybody` becomes one recipient without devices. It counts as offline, so the file is always uploaded.
      return named === 'anybody' ? [[]] : named.flatMap((it) => (isInStatus(it) ? [] : [[it]]));
    }
    const to = entry.whisperTo?.userId;
    const all = this.#recipients.get(to) ?? this.#list(to);
    this.#recipients.set(to, all);
    // A file that is too old to fit in a device's list of the files that it has is assumed to be on that device. If it
    // were missing, the device would list it as wanted.
    const isCut = (device: string) =>
      entry.timeMs <= (this.#oldestInStatusMs.get(device) ?? -Infinity);
    const hasIt = (device: string) =>
      isInStatus(device) || isCut(device) || entry.transfer.holders?.includes(device);
    return all.filter((devices) => !devices.some(hasIt));
  }

  /**
   * Returns one recipient for each person, plus one for each device that has published a status in the mailbox. In "My
   * devices", every device is a recipient.
   */
  #list(whisperTo: string | undefined): Recipients {
    const { openPool, statuses, needs } = this.#deps;
    const isRecipient = (user: string) =>
      whisperTo ? user === whisperTo : openPool.isOwn || user !== openPool.userId;
    const devices = [...needs.devices()];
    const recipients = Map.groupBy(
      devices.filter(([, user]) => isRecipient(user)),
      ([device, user]) => (openPool.isOwn ? device : user),
    );
    // Devices count separately, because a person's phone and laptop may never be online together.
    const further = devices.filter(
      ([device, user]) =>
        statuses.all.has(device) && (isRecipient(user) || user === openPool.userId),
    );
    return [...recipients.values(), ...further.map((it) => [it])].map((all) =>
      all.map(([device]) => device),
    );
  }
}
