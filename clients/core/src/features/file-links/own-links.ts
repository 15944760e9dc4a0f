// The links to files of all devices of a person: which of them still work, and how any device revokes one.

import { type Ref, toHex } from '@rockpool/protocol';
import type { Core } from '../../core.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import { shownTime } from '../../records/logs/device-log.ts';
import type { Id } from '../../view/client.ts';
import type { FileLinkView } from '../files/api.ts';
import { FileLinks } from './file-links.ts';
import { type SharedLink, SharedLinks } from './shared-links.ts';

export class OwnLinks {
  /** Those that this device serves. */
  readonly here: FileLinks;
  readonly #core: Core;
  readonly #user: Id;
  readonly #shared: SharedLinks;

  constructor(core: Core, values: SharedValues, user: Ref) {
    this.#core = core;
    this.#user = toHex(user[1]);
    this.#shared = new SharedLinks(values);
    this.here = new FileLinks(core, this.#shared, user);
  }

  async list(): Promise<readonly FileLinkView[]> {
    await this.endDead();
    const elsewhere = this.#shared.all().flatMap((shared) => {
      const { device, offeredMs: _, ...link } = shared;
      const deviceId = this.#deviceInUse(device);
      if (this.here.has(link.id) || deviceId === undefined || deviceId === this.#thisDevice)
        return [];
      const state = this.#shared.isRevoked(link) && ({ isRevoked: true } as const);
      return { ...this.here.viewOf(link), deviceId, ...state };
    });
    return [...this.here.list(), ...elsewhere];
  }

  /** False if there is no such link. */
  async revoke(id: Id): Promise<boolean> {
    if (await this.here.revoke(id)) return true;
    const link = this.#shared.get(id);
    if (link !== undefined) await this.#shared.revoke(link);
    return link !== undefined;
  }

  /** Ends the links that cannot work any more, so that no list and no store keeps the names of their files. */
  async endDead(): Promise<void> {
    const core = this.#core;
    await core.replacing;
    await this.here.update();
    for (const link of this.#shared.all()) {
      const isHere = this.here.has(link.id);
      const isOver = !isHere && link.expiresMs <= core.session.nowMs();
      if (!isOver && !(await this.#isFileGone(link, isHere))) continue;
      await (isHere ? this.here.giveUp(link.id) : this.#shared.end(link));
    }
  }

  /** A pool or an offer that this device lacks may be on its way, so only what it knows to be gone counts. */
  async #isFileGone({ poolId, entryId, offeredMs }: SharedLink, isHere: boolean): Promise<boolean> {
    const { rooms, swarm, session } = this.#core;
    const room = rooms.get(poolId);
    if (room === undefined) return false;
    if (!room.isMember) return isHere;
    await room.entries();
    const file = swarm.file(room.files.ofEntry(entryId)?.id ?? '');
    if (file !== undefined) return isHere && !file.complete && !file.isLost;
    const record = await room.record(entryId);
    if (record !== undefined && !room.logs.isDeleted(record)) return false;
    if (record !== undefined && (isHere || room.logs.showsRetraction(record))) return true;
    const timeMs = record ? shownTime(record).ms : (offeredMs ?? Number.POSITIVE_INFINITY);
    // This device's own time limit takes no file from another device.
    const { keptDays } = room.parts.rules.current;
    return keptDays > 0 && session.isClockRight && timeMs < session.nowMs() - keptDays * DAY_MS;
  }

  get #thisDevice(): Id | undefined {
    const account = this.#core.account();
    return account && toHex(account.device);
  }

  /** Nodes pass no visitor to a device that was removed or has expired. */
  #deviceInUse(device: Id): Id | undefined {
    const { rooms, session } = this.#core;
    return rooms.get(this.#user)?.parts.members.deviceInUse(device, session.nowMs());
  }
}
