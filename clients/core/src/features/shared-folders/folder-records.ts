// [FOLD-17] Tracks what one pool's records say about its shared folders: which computers keep each folder, and whether
// always-on devices and the backup may keep it.

import { equalBytes, toHex } from '@rockpool/protocol';
import { type FolderDefinition, folderIdOf } from '@rockpool/protocol/live';
import { type Failure, succeeded } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { namespacesOf } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { refusalIfSilenced } from '../../pool/write-message.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';
import type { PoolView } from '../../view/pool.ts';
import { type EndedFolder, failed } from './api.ts';
import { bytesOf } from './file-chunks.ts';
import { type FolderStep, showLines } from './folder-lines.ts';
import { IN_BACKUP } from './limits.ts';

/**
 * Describes one computer's copy of a folder. `number` identifies it, and changes if it is set up again from scratch.
 */
export interface FolderCopy {
  readonly number: number;
  /** The time at which the copy was started. */
  readonly ms: number;
  /** The value is 0 if the copy is read-only. */
  readonly writes: 0 | 1;
}

export interface Computer extends FolderCopy {
  /** The computer's newest device id, in hex. */
  readonly device: string;
  /** The computer has reported that all of its copy is backed up, and did so after the backup was last turned on. */
  readonly isAllBackedUp: boolean;
}

export interface RecordedFolder {
  readonly definition: FolderDefinition;
  /** The list includes this device if it has joined the folder. */
  readonly computers: readonly Computer[];
}

interface FolderCopyRecord {
  readonly id: string;
  readonly device: string;
  readonly definition: FolderDefinition;
  readonly copy: FolderCopy | undefined;
  readonly isAllBackedUp: boolean;
  readonly timeMs: number;
}

interface BackedUp extends Kept {
  readonly definition: FolderDefinition;
}

interface Kept {
  readonly id: string;
  readonly user: string;
  readonly isOn: boolean;
  readonly timeMs: number;
}

export class FolderRecords {
  readonly #openPool: OpenPool;
  readonly #copyRecords: NewestRecords<FolderCopyRecord>;
  /**
   * Each user's newest choice of whether always-on devices may keep a folder. All users' choices are tracked, because
   * the folder's definition, which says whose choice counts, may arrive later.
   */
  readonly #alwaysOnChoices: NewestRecords<Kept>;
  readonly #backupChoices: NewestRecords<BackedUp>;
  /** Tracks the folders that have ever been in the backup. */
  readonly #onceBackedUp: NewestRecords<true>;
  #view: Partial<PoolView> = {};

  constructor(openPool: OpenPool, changed: () => void) {
    this.#openPool = openPool;
    this.#copyRecords = openPool.newestRecords({
      read: (record) => this.#readCopyRecord(record),
      changed,
    });
    this.#alwaysOnChoices = openPool.newestRecords({
      read: (record) => this.#readAlwaysOnChoice(record),
      changed,
    });
    this.#backupChoices = openPool.newestRecords({
      read: (record) => this.#readBackupChoice(record),
      changed,
    });
    this.#onceBackedUp = openPool.newestRecords({
      read: (record) => {
        const [, word] = this.#readBackupChoice(record) ?? [];
        return word?.isOn ? [word.id, true] : undefined;
      },
      changed,
    });
    showLines(openPool, (record) => this.#readStep(record));
  }

  /**
   * [CHAT-7] Returns whether this device may write records about folders. It may not in a pool that is or was the
   * person's private chat, because members who join later would get those records.
   */
  get mayWrite(): boolean {
    const { authors, userId, isMember, isSendingPaused } = this.#openPool;
    const isChat = authors.chatPeople !== undefined || authors.openedChat?.people.includes(userId);
    return isMember && !isSendingPaused && !isChat;
  }

  /** [CON-13] A silenced member may not start a folder, because everybody would see the folder's name. */
  refusalToStart(): Failure | undefined {
    return refusalIfSilenced(this.#openPool);
  }

  /** Returns the folders that are in the backup or on an active device, by folder id. */
  folders(): ReadonlyMap<string, RecordedFolder> {
    const { members, deps, ignored, authors } = this.#openPool;
    const folders = new Map<string, RecordedFolder>();
    const newest = new Map<string, FolderCopyRecord>();
    // A device's newest record replaces the records that it wrote with its former keys.
    for (const told of this.#copyRecords.all().toSorted((a, b) => a.timeMs - b.timeMs)) {
      const device = members.deviceInUse(told.device, deps.session.nowMs());
      if (device === undefined || ignored.isBlocked(authors.userOf(device) ?? '')) continue;
      newest.set(`${told.id} ${device}`, { ...told, device });
    }
    for (const { id, definition, device, copy, ...told } of newest.values()) {
      if (copy === undefined) continue;
      const writes = isWriter(definition, authors.userOf(device) ?? '') ? copy.writes : 0;
      const sinceMs = this.#backupChoices.of(id)?.timeMs ?? Infinity;
      const isAllBackedUp = told.isAllBackedUp && told.timeMs >= sinceMs;
      const computer = { ...copy, writes, device, isAllBackedUp };
      const computers = [...(folders.get(id)?.computers ?? []), computer];
      folders.set(id, { definition, computers });
    }
    for (const { id, definition, user } of this.#backupChoices.all()) {
      if (folders.has(id) || !this.isBackedUp(id) || ignored.isBlocked(user)) continue;
      folders.set(id, { definition, computers: [] });
    }
    return folders;
  }

  computersOf(folder: string): readonly Computer[] {
    return this.folders().get(folder)?.computers ?? [];
  }

  /**
   * Returns the names of the folders that only `device` (hex) has, ignoring computers that have not been heard from for
   * a long time. A folder is omitted if the device has reported that all of it is backed up.
   */
  async onlyOn(device: string): Promise<readonly string[]> {
    await this.#openPool.allEntries();
    const newest = this.#openPool.members.newestId(device);
    return [...this.folders()].flatMap(([id, { definition, computers }]) => {
      const [only, other] = computers.filter(
        (it) => it.device === newest || this.#openPool.entries.holders.counted(it.device),
      );
      const isSafe = this.isBackedUp(id) && only?.isAllBackedUp;
      return only?.device === newest && other === undefined && !isSafe ? definition.name : [];
    });
  }

  /** Writes a record saying that this device keeps the folder or, without `copy`, that it has left the folder. */
  async tell(
    definition: FolderDefinition,
    copy?: FolderCopy,
    isAllBackedUp = false,
  ): Promise<void> {
    const body = { v: 1, definition, ...(copy && { copy }) } as const;
    await this.#openPool.writeSecond('folder', { ...body, ...(isAllBackedUp && { backedUp: 1 }) });
  }

  /** Returns whether the newest choice by a writer lets always-on devices keep the folder. */
  isKept(id: string, definition: FolderDefinition): boolean {
    const words = this.#alwaysOnChoices
      .all()
      .filter((it) => it.id === id && isWriter(definition, it.user));
    return words.toSorted((a, b) => a.timeMs - b.timeMs).at(-1)?.isOn === true;
  }

  async setKept(id: string, isOn: boolean): Promise<void> {
    await this.#openPool.writeSecond('folderKept', { v: 1, folder: bytesOf(id), on: isOn ? 1 : 0 });
  }

  /** [FOLD-23] Returns the newest valid choice of whether the backup keeps the folder, or undefined if nobody has chosen. */
  backupOf(id: string): boolean | undefined {
    return this.#backupChoices.of(id)?.isOn;
  }

  /** Returns whether the folder's backup is turned on and the pool has a backup. */
  isBackedUp(id: string): boolean {
    return (
      this.backupOf(id) === true && namespacesOf(this.#openPool).backup.components.setting.isOn
    );
  }

  /** Returns when the folder's backup was turned off, or undefined if it is on or was never set. */
  backupEndedMs(id: string): number | undefined {
    const word = this.#backupChoices.of(id);
    return word?.isOn === false ? word.timeMs : undefined;
  }

  /** Returns the user (hex) whose computer has been a writer in the folder for the longest time. */
  sharerOf(id: string): string | undefined {
    const [first] = this.computersOf(id).toSorted((a, b) => b.writes - a.writes || a.ms - b.ms);
    return first && this.#openPool.authors.userOf(first.device);
  }

  /**
   * Returns whether this person may turn the folder's backup on. The sharer, whose computer has written to the folder
   * longest, may, and so may whoever turned it off. An owner may too, unless the sharer turned it off.
   */
  mayBackUp(id: string): boolean {
    const [{ userId, isOwner }, word] = [this.#openPool, this.#backupChoices.of(id)];
    const sharer = this.sharerOf(id);
    if (word?.isOn) return true;
    if (word === undefined) return (sharer ?? userId) === userId;
    if (sharer === undefined) return this.mayEnd(id, word.definition);
    return [sharer, word.user].includes(userId) || (isOwner && word.user !== sharer);
  }

  /** [FOLD-23] Returns whether this person may turn the folder's backup off, which removes it if no computer has it. */
  mayEnd(id: string, { starter }: FolderDefinition): boolean {
    const { userId, isOwner } = this.#openPool;
    return isOwner || (starter ? toHex(starter) : this.sharerOf(id)) === userId;
  }

  /** Returns the removed folders whose files are still in the backup and that this person can restore. */
  ended(): readonly EndedFolder[] {
    const nowMs = this.#openPool.deps.session.nowMs();
    return this.#backupChoices.all().flatMap(({ id, definition, isOn, timeMs }) => {
      const untilMs = timeMs + IN_BACKUP.endedMs;
      if (isOn || untilMs <= nowMs || !this.#onceBackedUp.of(id)) return [];
      const isKept =
        namespacesOf(this.#openPool).backup.components.setting.isOn && !this.folders().has(id);
      const isTheirs = this.mayWrite && this.mayEnd(id, definition);
      return isKept && isTheirs ? { id, name: definition.name, untilMs } : [];
    });
  }

  view(): Partial<PoolView> {
    const endedFolders = this.ended();
    const view = endedFolders.length > 0 ? { endedFolders } : {};
    if (JSON.stringify(view) !== JSON.stringify(this.#view)) this.#view = view;
    return this.#view;
  }

  /** Turns the folder's backup on or off, if this person is allowed to. A repeated request writes nothing. */
  async changeBackup(id: string, isOn: boolean, joined?: FolderDefinition): AsyncActionResult {
    await this.#openPool.allEntries();
    const listed = joined ?? this.folders().get(id)?.definition;
    const definition = listed ?? this.#backupChoices.of(id)?.definition;
    if (definition === undefined) return failed('FOLDER_UNKNOWN');
    const { userId, isOwner } = this.#openPool;
    if (!this.mayWrite || !(isOwner || isWriter(definition, userId)))
      return failed('FOLDER_READ_ONLY');
    if (isOn && !namespacesOf(this.#openPool).backup.components.setting.isOn)
      return failed('FOLDER_NEEDS_BACKUP');
    if (!(isOn ? this.mayBackUp(id) : this.mayEnd(id, definition)))
      return failed('FOLDER_NOT_YOURS');
    if (this.backupOf(id) === isOn) return succeeded();
    if (!listed && !this.ended().some((it) => it.id === id)) return failed('FOLDER_UNKNOWN');
    await this.setBackup(definition, isOn);
    return succeeded();
  }

  async setBackup(definition: FolderDefinition, isOn: boolean): Promise<void> {
    await this.#openPool.writeSecond('folderBackup', { v: 1, definition, on: isOn ? 1 : 0 });
  }

  #readStep(record: StoredRecord): FolderStep | undefined {
    const [, told] = this.#readCopyRecord(record) ?? [];
    if (told === undefined) return this.#readBackupChoice(record)?.[1];
    const { id, definition, device, copy } = told;
    return {
      id,
      definition,
      device: this.#openPool.members.newestId(device),
      isOn: copy !== undefined,
    };
  }

  #readBackupChoice(record: StoredRecord): readonly [string, BackedUp] | undefined {
    const body = record.header.kind === 'folderBackup' ? secondBodyOf(record) : undefined;
    const user = body && this.#openPool.authors.authorOf(record);
    if (body?.kind !== 'folderBackup' || !user) return undefined;
    const { definition, on } = body;
    const { starter } = definition;
    const isTheirs = starter && on === 0 ? toHex(starter) === user : isWriter(definition, user);
    if (!isTheirs && !this.#openPool.authors.isByOwner(record)) return undefined;
    const id = toHex(folderIdOf(this.#openPool.ref[1], definition));
    return [id, { id, user, definition, isOn: on === 1, timeMs: record.header.ms }];
  }

  #readCopyRecord(record: StoredRecord): readonly [string, FolderCopyRecord] | undefined {
    const body = record.header.kind === 'folder' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'folder') return undefined;
    const { definition, copy } = body;
    const [id, device] = [
      toHex(folderIdOf(this.#openPool.ref[1], definition)),
      deviceOf(record.logKey),
    ];
    const [isAllBackedUp, timeMs] = [body.backedUp === 1, record.header.ms];
    return [`${id} ${device}`, { id, device, definition, copy, isAllBackedUp, timeMs }];
  }

  #readAlwaysOnChoice(record: StoredRecord): readonly [string, Kept] | undefined {
    const body = record.header.kind === 'folderKept' ? secondBodyOf(record) : undefined;
    const user = body && this.#openPool.authors.authorOf(record);
    if (body?.kind !== 'folderKept' || user === undefined) return undefined;
    const id = toHex(body.folder);
    return [`${id} ${user}`, { id, user, isOn: body.on === 1, timeMs: record.header.ms }];
  }
}

function isWriter({ writers }: FolderDefinition, user: string): boolean {
  return writers?.some((it) => equalBytes(it, bytesOf(user))) ?? true;
}
