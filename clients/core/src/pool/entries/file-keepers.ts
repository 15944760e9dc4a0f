// Applies the order of blocks/files/keepers.ts to the pools of this device, as they are at one moment.

import type { KeptOffer, Standing } from '../../blocks/files/keepers.ts';
import { isKeeper, mostNeeded, standingOf } from '../../blocks/files/keepers.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import type { Room } from '../room.ts';

export class FileKeepers {
  readonly #rooms: readonly Room[];
  readonly #candidates = new Map<Room, ReadonlySet<string>>();

  constructor(rooms: ReadonlyMap<string, Room>) {
    this.#rooms = [...rooms.values()].filter(({ isMember }) => isMember);
  }

  /** Of a file that is complete here. */
  standing(fileId: string): Standing {
    const standings = this.#offersOf(fileId).map(({ room, entryId }) => {
      const holders = holdersOf(room, entryId, fileId).map((device) => firstId(room, device));
      return standingOf(this.#kept(room, entryId, fileId), holders);
    });
    return mostNeeded(standings);
  }

  /** Whether it is offered in a pool in which no device of another person is known to have it. */
  isOnlyMine(fileId: string): boolean {
    return this.#offersOf(fileId).some(({ room, entryId }) =>
      holdersOf(room, entryId, fileId).every((it) => room.authors.userOf(it) === room.userId),
    );
  }

  /** An offer for which this device should have the file. */
  offerToKeep(fileId: string): { room: Room; entryId: string } | undefined {
    return this.#offersOf(fileId).find(({ room, entryId }) =>
      // A silent device keeps its place in the order, on which all must agree, but another one stands in for it.
      isKeeper(
        this.#kept(room, entryId, fileId),
        (device) => !!room.entries.holders.counted(device) && mayHave(room, entryId, device),
      ),
    );
  }

  #offersOf(fileId: string) {
    return this.#rooms.flatMap((room) =>
      Array.from(room.files.entriesOf(fileId), (entryId) => ({ room, entryId })),
    );
  }

  #kept(room: Room, entryId: string, fileId: string): KeptOffer {
    const candidates = this.#candidates.get(room) ?? candidatesIn(room);
    this.#candidates.set(room, candidates);
    const author = firstId(room, deviceOf(recordPlace(entryId)[0]));
    return { fileId, author, self: firstId(room, room.deviceId), candidates };
  }
}

/** The other devices in use that have confirmed a copy. If keys were renewed twice, a restore may have taken that copy. */
function holdersOf(room: Room, entryId: string, fileId: string): readonly string[] {
  const { members, authors, deps, deviceId } = room;
  return deps.swarm.exchange
    .copiesOf(fileId)
    .flatMap((device) => members.deviceInUse(device, deps.session.nowMs()) ?? [])
    .filter((device) => device !== deviceId && !authors.isReplaced(device))
    .filter((device) => mayHave(room, entryId, device));
}

/** The full devices in use. */
function candidatesIn(room: Room): ReadonlySet<string> {
  const { members, deps, self, deviceId } = room;
  const nowMs = deps.session.nowMs();
  const devices = [...members.all().values()].flatMap(({ devices }) => [...devices.keys()]);
  // This device keeps its place after its sign-in has expired.
  const isCandidate = (device: string) =>
    device === deviceId
      ? !members.isTemporary(self.device)
      : members.deviceInUse(device, nowMs) === device;
  return new Set(devices.filter(isCandidate).map((device) => firstId(room, device)));
}

function mayHave({ files, authors, keeping }: Room, entryId: string, device: string): boolean {
  const { whispered, written } = files.offerOf(entryId);
  if (whispered === undefined) return !(written && keeping.isHiddenFrom(device, written));
  const user = authors.userOf(device);
  return user === whispered.from || user === whispered.to;
}

function firstId(room: Room, device: string): string {
  const former = room.members.formerOf(device);
  return former === undefined ? device : firstId(room, former);
}
