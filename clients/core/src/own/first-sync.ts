// What a device that is new in an account still waits for: another device of the person, and the messages of each pool.

import { encodeCbor, toHex } from '@rockpool/protocol';
import type { FirstSync } from '../account-view.ts';
import type { Core } from '../core.ts';
import type { PoolRoom } from '../pool/pool-room.ts';
import type { Account } from '../store/account.ts';
import { rowKeys } from '../store/row-keys.ts';

/** The row exists while the first sync runs. */
const ROW = encodeCbor({ v: 1 });

type Host = Pick<Core, 'platform' | 'writer' | 'rooms' | 'session' | 'changed'>;

export class FirstSyncState {
  readonly #host: Host;
  readonly #account: Account;
  readonly #key: string;
  #isRunning = false;
  #hasValues = false;
  /** The node has named the person's pools, and they are open. */
  #knowsPools = false;

  constructor(host: Host, account: Account) {
    this.#host = host;
    this.#account = account;
    this.#key = rowKeys.firstSync(account.user[1]);
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  async load(): Promise<void> {
    this.#isRunning = (await this.#host.platform.store.get(this.#key)) !== undefined;
  }

  /** This device has just come into the account. */
  begin(): void {
    this.#setRunning(true);
  }

  onValuesReceived(): void {
    this.#hasValues = true;
    this.#host.changed();
  }

  onPoolsRead(): void {
    this.#knowsPools = true;
    this.#host.changed();
  }

  end(): void {
    if (this.isRunning) this.#setRunning(false);
  }

  /** Ends the first sync once nothing is missing. */
  check(): FirstSync | undefined {
    const { rooms, platform } = this.#host;
    const own = rooms.get(toHex(this.#account.user[1]));
    if (!this.#isRunning || own === undefined) return undefined;
    const others = own.view().members.flatMap(({ devices }) => devices.filter((it) => !it.isThis));
    const waitsForDevice = !this.#hasValues || !own.peers.hasCaughtUp;
    const isLacking = ({ isOwn, isMember, peers, values }: PoolRoom) =>
      isMember &&
      !isOwn &&
      !peers.hasCaughtUp &&
      (platform.deviceKind !== 'anchor' || values.isKept);
    const poolIds = [...rooms.values()].filter(isLacking).map(({ id }) => id);
    const deviceIds = waitsForDevice ? others.map(({ deviceId }) => deviceId) : [];
    const canMeet = others.length > 0 && this.#host.session.view().level !== 1;
    if (canMeet && (deviceIds.length + poolIds.length > 0 || !this.#knowsPools)) {
      return { deviceIds, poolIds };
    }
    this.end();
    return undefined;
  }

  #setRunning(isRunning: boolean): void {
    this.#isRunning = isRunning;
    this.#host.writer.put(this.#key, isRunning ? ROW : undefined).catch(() => {});
    this.#host.changed();
  }
}
