// Stores this device's settings for files, and decides from them which files are downloaded automatically.

import { array, decodeCbor, encodeCbor, map, oneOf, text, tuple, uint } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Id } from '../../view/entries.ts';
import {
  AUTO_DOWNLOAD_BYTES_MAX,
  CACHE_BYTES,
  METERED_AUTO_DOWNLOAD_BYTES_MAX,
  PHONE_AUTO_DOWNLOAD_BYTES_MAX,
  PHONE_CACHE_BYTES,
} from '../limits.ts';

/** The settings apply to this device only. Files in "My devices" are always downloaded, and never deleted automatically. */
export interface FileSettings {
  /** When the stored files exceed this size, the oldest files that can be deleted are deleted. */
  readonly cacheBytes: number;
  /** A file above this size is downloaded only on request. */
  readonly askAboveBytes: number;
  /** On a metered network, this limit replaces `askAboveBytes` if it is lower. */
  readonly askAboveMeteredBytes: number;
  /** Maps a pool's id to a limit that replaces `askAboveBytes` in that pool. */
  readonly askAboveBytesByPool: Readonly<Record<Id, number>>;
}

const POOLS_MAX = 1024;
const ROW_BYTES_MAX = 128 * 1024;
const rowSchema = map({
  v: oneOf(1),
  cacheBytes: uint(),
  askAboveBytes: uint(),
  askAboveMeteredBytes: uint(),
  pools: array(tuple(text(64), uint()), POOLS_MAX),
});

/** Returns whether a computer with the default settings downloads a file of this size without a request. */
export function isAutoDownloaded(size: number): boolean {
  return size <= AUTO_DOWNLOAD_BYTES_MAX;
}

export interface FileSettingsDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  /** Returns whether only this person's devices are in the pool. `pool` is an id in hex. */
  isOwnPool(pool: string): boolean;
}

export class StoredFileSettings {
  current: FileSettings;
  /** [FILE-23] True if files that this device must keep for others overfill its cache, which stops auto-downloads. */
  isFull = false;
  readonly #deps: FileSettingsDeps;

  constructor(deps: FileSettingsDeps) {
    const isPhone = deps.platform.deviceKind === 'phone';
    // An agent has no limit for metered networks, because programs rely on its downloads on any network, and no command
    // changes that limit.
    const isAgent = ['desktop', 'anchor'].includes(deps.platform.deviceKind);
    this.#deps = deps;
    this.current = {
      cacheBytes: isPhone ? PHONE_CACHE_BYTES : CACHE_BYTES,
      askAboveBytes: isPhone ? PHONE_AUTO_DOWNLOAD_BYTES_MAX : AUTO_DOWNLOAD_BYTES_MAX,
      askAboveMeteredBytes: isAgent ? Number.MAX_SAFE_INTEGER : METERED_AUTO_DOWNLOAD_BYTES_MAX,
      askAboveBytesByPool: {},
    };
  }

  async load(): Promise<void> {
    const { store } = this.#deps.platform;
    const keys = [rowKeys.fileSettings, rowKeys.fileCacheFull];
    const [row, full] = await Promise.all(keys.map((key) => store.get(key)));
    this.isFull = full !== undefined;
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    if (!decoded?.ok) return;
    const { v: _, pools, ...limits } = decoded.value;
    this.current = { ...limits, askAboveBytesByPool: Object.fromEntries(pools) };
  }

  /** Resolves with false unless every size is a non-negative integer. */
  async change(changes: Partial<FileSettings>): Promise<boolean> {
    const settings = { ...this.current, ...changes };
    const { askAboveBytesByPool, ...limits } = settings;
    const row = { v: 1, ...limits, pools: Object.entries(askAboveBytesByPool) };
    if (rowSchema(row) !== undefined) return false;
    await this.#deps.writer.put(rowKeys.fileSettings, encodeCbor(row));
    this.current = settings;
    return true;
  }

  /** The flag is stored, because at startup the engine decides on downloads before it knows which files must be kept. */
  async setFull(isFull: boolean): Promise<void> {
    if (isFull === this.isFull) return;
    this.isFull = isFull;
    await this.#deps.writer.put(rowKeys.fileCacheFull, isFull ? encodeCbor({ v: 1 }) : undefined);
  }

  /** [FILE-13] Returns whether a file of the given size in the given pool (id in hex) is downloaded without a request. */
  comesByItself(pool: string, size: number): boolean {
    const { cacheBytes, askAboveBytes, askAboveMeteredBytes, askAboveBytesByPool } = this.current;
    if (this.#deps.isOwnPool(pool)) return true;
    if (size > askAboveMeteredBytes && this.#deps.platform.network.isMetered?.()) return false;
    return size <= Math.min(cacheBytes, askAboveBytesByPool[pool] ?? askAboveBytes);
  }
}
