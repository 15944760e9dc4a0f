// [CON-8] When somebody with whom this person has whispered has a new device, writes a grant that lets it read those whispers.
// Their other devices would share the keys too, but may be lost, or never be online together with it.

import type { SecondBodies } from '@rockpool/protocol';
import { GRANT_KEYS_MAX } from '@rockpool/protocol/conversation';
import { GRANT_DELAY_MAX_MS, GRANT_DELAY_MS } from '../../limits.ts';
import type { RoomParts } from '../../pool/room-parts.ts';
import type { Position } from '../../records/logs/device-log.ts';
import { type OpenedWhisper, opens, wasThere } from './whisper-readers.ts';

export interface GrantWriterHost extends RoomParts {
  /** Resolves once all stored whispers and grants are read. */
  opened(): Promise<unknown>;
  isDelivered(user: string, position: Position): boolean;
  write(body: SecondBodies['grant']): Promise<unknown>;
  failed(): void;
}

export class GrantWriter {
  readonly #room: GrantWriterHost;
  /** Doubles with each grant, so that a member who adds device after device cannot make this one write without end. */
  #delayMs = GRANT_DELAY_MS;
  #cancelTimer: (() => void) | undefined;
  #writing: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(room: GrantWriterHost) {
    this.#room = room;
  }

  /** To be called when members' devices have changed, and when a whisper was opened. */
  checkSoon(): void {
    if (this.#isStopped) return;
    this.#cancelTimer ??= this.#room.host.platform.clock.after(this.#delayMs, () => {
      this.#cancelTimer = undefined;
      this.#writing = this.#writing.then(() => this.#writeDue()).catch(this.#room.failed);
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  async #writeDue(): Promise<void> {
    const { members, whispers, alarm, userId, opened, write } = this.#room;
    await opened();
    if (this.#isStopped || !members.all().has(userId) || alarm.current()?.level === 'stop') return;
    for (const [other, all] of Map.groupBy(whispers.readers.all(), (it) => it.other)) {
      const member = members.all().get(other);
      const due = member === undefined ? [] : this.#lackingKeys(other, all);
      for (let at = 0; member !== undefined && at < due.length; at += GRANT_KEYS_MAX) {
        const keys = due.slice(at, at + GRANT_KEYS_MAX);
        const sealed = await whispers.sealGrant(member.entry.user, keys);
        if (sealed === undefined || this.#isStopped) break;
        await write(sealed);
        this.#delayMs = Math.min(2 * this.#delayMs, GRANT_DELAY_MAX_MS);
      }
    }
  }

  /** Those of the whispers that some device of the other person (hex) cannot open. */
  #lackingKeys(other: string, all: readonly OpenedWhisper[]): readonly OpenedWhisper[] {
    const { host, members, whispers, authors, isDelivered } = this.#room;
    const member = members.all().get(other);
    const chain = member && host.chains.user(member.entry.user);
    if (member === undefined || chain === undefined) return [];
    const nowMs = host.session.nowMs();
    const devices = [...member.devices.keys()].filter(
      (it) => members.deviceInUse(it, nowMs) === it,
    );
    return all.filter(({ position, isOwn }) => {
      // A grant beyond the end of its log is passed on to nobody.
      const [whisper, ...grants] = whispers.readers.sealsOf(position);
      const passedOn = grants.filter((it) => !authors.isUnconfirmed(it.position));
      const seals = whisper === undefined ? [] : [whisper, ...passedOn];
      // A device stores the key when it opens a whisper, so later renewals do not matter then.
      const isOpened = !isOwn || isDelivered(other, position);
      const hasKey = (device: string) =>
        seals.some((it) => opens(chain, device, it) || (isOpened && wasThere(chain, device, it)));
      return !devices.every(hasKey);
    });
  }
}
