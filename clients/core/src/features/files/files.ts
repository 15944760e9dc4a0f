// What a person does with the files on this device, and the history of their transfers.

import { type Ref, toHex } from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import { Swarm } from '../../blocks/files/swarm.ts';
import type { Core } from '../../core.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { Transfer } from '../../view/account.ts';
import type { ActionResult, Id } from '../../view/client.ts';
import { OwnLinks } from '../file-links/own-links.ts';
import type { FileSettings } from './api.ts';
import { FileCache } from './file-cache.ts';
import { forgetTransfers, noteTransfer, transfersOf } from './transfer-history.ts';

/** One pass over the history then covers all files that are deleted together. */
const FORGET_DELAY_MS = 500;

/** The swarm outlives a sign-in. `files` returns those of the current one. */
export function createSwarm(core: Core, files: () => OwnFiles | undefined): Swarm {
  return new Swarm({
    platform: core.platform,
    writer: core.writer,
    onChanged: (id) => {
      for (const room of core.rooms.values()) room.files.changed(id);
      files()?.cache.checkSoon();
    },
    isOwnPool: (pool) => {
      const account = core.account();
      return account !== undefined && pool === toHex(account.user[1]);
    },
    onDownloaded: (id) => files()?.onDownloaded(id),
    onSent: (id, pool) => files()?.onSent(id, pool),
    onWithdrawn: () => files()?.forgetDeletedSoon(),
  });
}

export class OwnFiles {
  readonly cache: FileCache;
  readonly links: OwnLinks;
  readonly #core: Core;
  readonly #values: SharedValues;
  #cancelForgetting: (() => void) | undefined;
  #wasHistoryRead = false;
  #isStopped = false;

  constructor(core: Core, values: SharedValues, user: Ref) {
    this.#core = core;
    this.#values = values;
    this.links = new OwnLinks(core, values, user);
    this.cache = new FileCache(core, () => this.links.here.list());
  }

  async load(): Promise<void> {
    await this.links.here.load();
    this.cache.checkSoon();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelForgetting?.();
    this.cache.stop();
    this.links.here.stop();
  }

  async pause(room: PoolRoom, entryId: Id): Promise<ActionResult> {
    return this.#withFile(room, entryId, (id) => this.#core.swarm.pause(id, true));
  }

  async deleteHere(room: PoolRoom, entryId: Id): Promise<ActionResult> {
    const { swarm } = this.#core;
    const file = swarm.file(room.files.ofEntry(entryId)?.id ?? '');
    if (file?.complete && this.cache.isUnsent(file)) return failed('FILE_UNSENT');
    const result = await this.#withFile(room, entryId, (id) => swarm.dropContent(id));
    this.forgetDeletedSoon();
    return result;
  }

  async keep(room: PoolRoom, entryId: Id, isKept: boolean): Promise<ActionResult> {
    if (isKept) await room.files.fetch(entryId);
    return this.#withFile(room, entryId, (id) => this.#core.swarm.setKept(id, isKept));
  }

  async noteSaved(room: PoolRoom, entryId: Id, savedAs: string): Promise<ActionResult> {
    return this.#withFile(room, entryId, () => this.#note(room, entryId, { savedAs }));
  }

  async setSettings(changes: Partial<FileSettings>): Promise<ActionResult> {
    if (!(await this.#core.swarm.settings.change(changes))) return failed('SIZE_INVALID');
    this.cache.checkSoon();
    return succeeded();
  }

  /** The newest first. */
  transfers(): readonly Transfer[] {
    // A file may have been deleted before this start.
    if (!this.#wasHistoryRead) this.forgetDeletedSoon();
    this.#wasHistoryRead = true;
    return transfersOf(this.#values);
  }

  /** The history and the links have their own copies of each name, which must not outlast a file that was deleted for everybody or has expired. */
  forgetDeletedSoon(): void {
    if (this.#isStopped) return;
    this.#cancelForgetting ??= this.#core.platform.clock.after(FORGET_DELAY_MS, () => {
      this.#cancelForgetting = undefined;
      // What fails is tried again after the next start.
      forgetTransfers(this.#values, (...transfer) => this.#isDeleted(...transfer)).catch(() => {});
      this.links.endDead().catch(() => {});
    });
  }

  /** Called when the links of this device meet those of another one, which may have revoked some. */
  compareLinks(): void {
    // The links are changed at once. If the store is full, the next start finds them revoked again.
    this.links.here.update().catch(() => {});
    this.forgetDeletedSoon();
  }

  async #isDeleted({ poolId, entryId }: Transfer, offeredMs: number): Promise<boolean> {
    const room = this.#core.rooms.get(poolId);
    if (this.#isStopped || room === undefined || entryId === undefined) return false;
    if (room.files.ofEntry(entryId) !== undefined) return false;
    const record = await room.record(entryId);
    if (this.#isStopped) return false;
    // The offer may never come here.
    return record ? room.logs.isDeleted(record) : offeredMs < room.parts.keeping.deletedBeforeMs;
  }

  onOffered(room: PoolRoom, entryId: Id): void {
    void this.#note(room, entryId, { direction: 'sent' });
  }

  /** What an always-on device fetches by itself is no part of the person's history. */
  onDownloaded(fileId: string): void {
    if (this.#core.platform.deviceKind === 'anchor') return;
    for (const room of this.#core.rooms.values()) {
      const [entryId] = room.files.entriesOf(fileId);
      if (entryId !== undefined) this.#noteEnd(room, entryId, fileId, 'received');
    }
  }

  onSent(fileId: string, pool: string): void {
    this.cache.checkSoon();
    const room = this.#core.rooms.get(pool);
    const entryId = [...(room?.files.entriesOf(fileId) ?? [])].findLast(
      (id) => room?.entry(id)?.mine,
    );
    if (room !== undefined && entryId !== undefined) this.#noteEnd(room, entryId, fileId, 'sent');
  }

  #noteEnd(room: PoolRoom, entryId: Id, fileId: string, direction: Transfer['direction']): void {
    const entry = room.entry(entryId);
    const people = entry?.kind === 'file' ? entry.transfer.sources : [];
    const bytesPerSecond = this.#core.swarm.averageSpeed(fileId);
    void this.#note(room, entryId, { direction, people, bytesPerSecond });
  }

  /** A full store loses the note only. */
  async #note(room: PoolRoom, entryId: Id, facts: Partial<Transfer>): Promise<void> {
    const account = this.#core.account();
    const entry = room.entry(entryId);
    if (account === undefined || entry?.kind !== 'file') return;
    const timeMs = Math.floor(this.#core.session.nowMs());
    const place = { poolId: room.id, deviceId: toHex(account.device), timeMs };
    await noteTransfer(this.#values, entry, place, facts).catch(() => {});
  }

  async #withFile(room: PoolRoom, entryId: Id, run: (id: string) => unknown) {
    const file = room.files.ofEntry(entryId);
    if (file === undefined) return failed('MESSAGE_UNKNOWN');
    await run(file.id);
    return succeeded();
  }
}
