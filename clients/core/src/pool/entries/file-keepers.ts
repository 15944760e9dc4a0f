// Decides which files this device must keep. For each file, all devices rank a pool's devices in the same order
// (blocks/files/keepers.ts), and the first ones are its keepers. An offer is a message that contains the file.

import type { KeptOffer, Standing } from '../../blocks/files/keepers.ts';
import { isKeeper, mostNeeded, standingOf } from '../../blocks/files/keepers.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { OpenPool } from '../open-pool.ts';

export class FileKeepers {
  readonly #openPools: readonly OpenPool[];
  readonly #candidates = new Map<OpenPool, ReadonlySet<string>>();

  constructor(openPools: ReadonlyMap<string, OpenPool>) {
    this.#openPools = [...openPools.values()].filter(({ isMember }) => isMember);
  }

  /** Returns how much the pools depend on this device's copy of a file. The copy must be complete. */
  standing(fileId: string): Standing {
    const standings = this.#offersOf(fileId).map(({ openPool, entryId }) => {
      const holders = holdersOf(openPool, entryId, fileId).map((device) =>
        originalDeviceId(openPool, device),
      );
      return standingOf(this.#keptOfferOf(openPool, entryId, fileId), holders);
    });
    return mostNeeded(standings);
  }

  /** Returns true if the file is offered in a pool in which no device of another user is known to have the file. */
  isOnlyMine(fileId: string): boolean {
    return this.#offersOf(fileId).some(({ openPool, entryId }) =>
      holdersOf(openPool, entryId, fileId).every(
        (it) => openPool.authors.userOf(it) === openPool.userId,
      ),
    );
  }

  /** Returns an offer for which this device should store the file, if there is such an offer. */
  offerToKeep(fileId: string): { openPool: OpenPool; entryId: string } | undefined {
    return this.#offersOf(fileId).find(({ openPool, entryId }) =>
      // A device that has long been unheard of keeps its rank, because all devices must agree on the order. But it is
      // skipped here, so that another device stores the file in its place.
      isKeeper(
        this.#keptOfferOf(openPool, entryId, fileId),
        (device) =>
          !!openPool.entries.holders.counted(device) && mayHave(openPool, entryId, device),
      ),
    );
  }

  #offersOf(fileId: string) {
    return this.#openPools.flatMap((openPool) =>
      Array.from(openPool.files.entriesOf(fileId), (entryId) => ({ openPool, entryId })),
    );
  }

  #keptOfferOf(openPool: OpenPool, entryId: string, fileId: string): KeptOffer {
    const candidates = this.#candidates.get(openPool) ?? candidatesIn(openPool);
    this.#candidates.set(openPool, candidates);
    const author = originalDeviceId(openPool, deviceOf(positionOfEntry(entryId)[0]));
    return { fileId, author, self: originalDeviceId(openPool, openPool.deviceId), candidates };
  }
}

/**
 * Returns the other devices in use that have confirmed a copy. A device whose old keys were renewed a second time is
 * left out: it was restored from a backup, which may lack the file.
 */
function holdersOf(openPool: OpenPool, entryId: string, fileId: string): readonly string[] {
  const { members, authors, deps, deviceId } = openPool;
  return deps.swarm.exchange
    .copiesOf(fileId)
    .flatMap((device) => members.deviceInUse(device, deps.session.nowMs()) ?? [])
    .filter((device) => device !== deviceId && !authors.isReplaced(device))
    .filter((device) => mayHave(openPool, entryId, device));
}

/** Returns the devices that can be keepers: the full (not temporary) devices in use. */
function candidatesIn(openPool: OpenPool): ReadonlySet<string> {
  const { members, deps, self, deviceId } = openPool;
  const nowMs = deps.session.nowMs();
  const devices = [...members.all().values()].flatMap(({ devices }) => [...devices.keys()]);
  // This device stays a candidate even after its sign-in has expired.
  const isCandidate = (device: string) =>
    device === deviceId
      ? !members.isTemporary(self.device)
      : members.deviceInUse(device, nowMs) === device;
  return new Set(devices.filter(isCandidate).map((device) => originalDeviceId(openPool, device)));
}

function mayHave({ files, authors, keeping }: OpenPool, entryId: string, device: string): boolean {
  const { whispered, written } = files.offerOf(entryId);
  if (whispered === undefined) return !(written && keeping.isHiddenFrom(device, written));
  const user = authors.userOf(device);
  return user === whispered.from || user === whispered.to;
}

function originalDeviceId(openPool: OpenPool, device: string): string {
  const former = openPool.members.formerOf(device);
  return former === undefined ? device : originalDeviceId(openPool, former);
}
