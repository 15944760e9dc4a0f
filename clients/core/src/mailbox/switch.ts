// [BOX-5] Tracks whether an owner has turned the mailbox, or the backup, on. Only a `setting` record signed by an owner
// counts. The server stores a copy of the newest one, but its own on/off flag is not trusted.

import { type Bytes, encodeCbor, equalBytes, toHex, wireRecordSchema } from '@rockpool/protocol';
import { membershipChange } from '../pool/members/membership-change.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { BACKUP_SETTING, MAILBOX_SETTING } from '../pool/rules/rules.ts';
import { deviceOf, type Position, positionOf } from '../records/logs/device-log.ts';
import { secondBodyOf } from '../records/logs/second-body.ts';
import type { NewestRecords } from '../records/readers.ts';
import { decoded } from './forms.ts';
import { SWITCH_PAUSE_MS } from './limits.ts';
import type { Namespace } from './namespace.ts';

interface Setting {
  readonly on: 0 | 1;
  /** The setting's record, encoded as CBOR. */
  readonly setting: Bytes;
  readonly position: Position;
}

export class Switch {
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #key: string;
  readonly #settings: NewestRecords<Setting>;
  /** Remembers the setting from the namespace that was last passed to the pool. */
  #received: Bytes | undefined;
  #sent: { readonly setting: Setting; readonly ms: number } | undefined;

  constructor(openPool: OpenPool, namespace: Namespace, changed: () => void) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#key = namespace.isBackup ? BACKUP_SETTING : MAILBOX_SETTING;
    this.#settings = openPool.newestRecords<Setting>({
      ordersByLink: true,
      changed,
      read: (record) => {
        const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
        if (
          body?.kind !== 'setting' ||
          body.key !== this.#key ||
          !openPool.authors.citesOwnership(record)
        )
          return undefined;
        const on = body.value === 'on' ? 1 : 0;
        return [this.#key, { on, setting: encodeCbor(record.wire), position: positionOf(record) }];
      },
    });
  }

  get isOn(): boolean {
    return (this.#confirmed ?? this.#settingOfFormerMember)?.on === 1;
  }

  /** Returns whether the newest setting is `off`, whether or not that setting is confirmed. */
  get isOff(): boolean {
    return this.#settings.of(this.#key)?.on === 0;
  }

  /** [REC-15] Returns the newest setting, unless it is unconfirmed because its author has been removed. */
  get #confirmed(): Setting | undefined {
    const newest = this.#settings.of(this.#key);
    return newest && this.#openPool.authors.isUnconfirmed(newest.position) ? undefined : newest;
  }

  /**
   * [REC-15] Returns the newest setting, even if it is unconfirmed, provided that its author left the pool voluntarily.
   * That is safe, because the author could have confirmed the setting in the statement with which they left.
   */
  get #settingOfFormerMember(): Setting | undefined {
    const { chainEnds, members, deps, ref } = this.#openPool;
    const [newest, chain] = [this.#settings.of(this.#key), deps.chains.pool(ref)];
    const subject = newest && chainEnds.subjectOf(newest.position[0]);
    if (!newest || !subject || !chain) return undefined;
    const device = members.newestId(deviceOf(newest.position[0]));
    if (members.device(device)?.revocation?.isShutOut) return undefined;
    const last = members.state.former?.find(({ user }) => toHex(user[1]) === subject.user);
    const ends = [subject.sinceSeq, last?.endedSeq ?? subject.sinceSeq];
    const authors = ends.map((seq) => membershipChange(chain, seq)?.author);
    return authors.every((it) => it && toHex(it) === subject.user) ? newest : undefined;
  }

  /**
   * Returns whether the namespace seems to be on, although this device has no valid `on` setting. Either the server has
   * lost the setting while other devices keep uploading, or the setting's author was removed, and it cannot be
   * confirmed until the earlier records of that log arrive.
   */
  get lacksProof(): boolean {
    const newest = this.#settings.of(this.#key);
    if (newest === undefined) return this.#namespace.streams.size > 0;
    return (
      newest.on === 1 && !this.isOn && this.#openPool.logs.looseAt(newest.position) !== undefined
    );
  }

  /** Returns whether an owner has ever chosen a setting, in which case the namespace may have items from this device. */
  get wasChosen(): boolean {
    return this.#settings.size > 0;
  }

  async set(isOn: boolean): Promise<void> {
    if (isOn !== this.isOn || this.#confirmed !== this.#settings.of(this.#key))
      await this.#openPool.writeSecond('setting', {
        v: 1,
        key: this.#key,
        value: isOn ? 'on' : 'off',
      });
  }

  /** Passes the server's copy of the setting to the pool. Resolves with false if verifying it needs newer chains. */
  async read(): Promise<boolean> {
    const { setting } = this.#namespace.switch ?? {};
    if (setting === undefined || (this.#received && equalBytes(setting, this.#received)))
      return true;
    const wire = decoded(setting, wireRecordSchema);
    if (wire !== undefined && (await this.#openPool.peers.sync.receive([wire])).needsChains)
      return false;
    this.#received = setting;
    return true;
  }

  /**
   * On an owner's device, uploads the newest setting. `read` must have run first, because the namespace may have a
   * newer setting.
   */
  async write(): Promise<void> {
    const [setting, there] = [this.#confirmed, this.#namespace.switch];
    if (setting === undefined || !this.#openPool.isOwner) return;
    if (there?.on === setting.on && equalBytes(there.setting, setting.setting)) return;
    const nowMs = this.#openPool.deps.platform.clock.nowMs();
    if (there && this.#sent?.setting === setting && nowMs < this.#sent.ms + SWITCH_PAUSE_MS) return;
    await this.#namespace.setSwitch({ v: 1, on: setting.on, setting: setting.setting });
    this.#sent = { setting, ms: nowMs };
  }
}
