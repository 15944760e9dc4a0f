// Stores how a file is used on this device, such as whether it is paused or protected from deletion. This data has its
// own row, because older releases reject the file's main row if it has unknown fields.

import {
  array,
  type Bytes,
  decodeCbor,
  encodeCbor,
  map,
  oneOf,
  text,
  tuple,
  uint,
} from '@rockpool/protocol';

const POOLS_STORED_MAX = 64;
const ROW_BYTES_MAX = 16 * 1024;
/** Pairs each flag with its name in the row. */
const FLAGS = [
  ['isKept', 'isKept'],
  ['isDeclined', 'isDeclined'],
  ['isPaused', 'isPaused'],
  ['isInPlace', 'isLinked'],
  ['isOlderThanCache', 'isOlderThanCache'],
  ['isThroughMember', 'isThroughMember'],
  ['wasSpare', 'wasSpare'],
] as const;
/** Each entry of `FileUse.requests` is stored as a flag: this prefix, followed by the start of an audience's id. */
const REQUEST_FLAG = 'for:';
const REQUEST_ID_DIGITS = 24;
/** The stored requests and `FLAGS` together must fit into the row's list of flags. */
const REQUESTS_STORED_MAX = 8;
const rowSchema = map(
  {
    v: oneOf(1),
    flags: array(text(32), 16),
    usedMs: uint(),
    offers: array(tuple(text(129), oneOf('unsent', 'sent')), POOLS_STORED_MAX),
  },
  { offeredMs: uint() },
);

export interface FileUse {
  /** The person wants the file never to be deleted to free space. */
  isKept: boolean;
  /** The file was paused or deleted on this device, so earlier offers do not start a download. */
  isDeclined: boolean;
  /** The person has paused the download, so the blocks stored so far are not deleted to free space. */
  isPaused: boolean;
  /** The file's content is the person's original, which the platform reads in place. */
  isInPlace: boolean;
  /** The file was stored by an old release that promised to keep all files, so the cache must never evict it. */
  isOlderThanCache: boolean;
  /** A member's device has relayed at least one of the file's blocks. */
  isThroughMember: boolean;
  /**
   * The file was evicted from the cache, not deleted by the person. It is downloaded again if this device becomes one
   * of those that must keep a copy (keepers.ts).
   */
  wasSpare: boolean;
  /** This is the time when the file was last requested or opened, or 0 if it never was. */
  usedMs: number;
  /** The time of the newest message that offers the file. After a later offer, a deleted file is downloaded again. */
  offeredMs: number;
  /** Lists, by `requestKey`, the audiences in which the person has asked for the file. */
  readonly requests: Set<string>;
  /** Maps the `offerKey` of each of this device's offers to whether a recipient has received the whole file. */
  readonly offers: Map<string, 'unsent' | 'sent'>;
}

/** Builds the key for those to whom a file is offered: a pool or, for a whisper, one user in the pool. Both ids are in hex. */
export function offerKey(pool: string, whisperTo?: string): string {
  return whisperTo === undefined ? pool : `${pool}/${whisperTo}`;
}

export function requestKey(audience: string): string {
  return REQUEST_FLAG + audience.slice(0, REQUEST_ID_DIGITS);
}

export function poolOfOffer(key: string): string {
  return key.split('/')[0] ?? key;
}

/**
 * Decides, when a known file is imported again, whether the new content replaces the old. A copy in the store is never
 * replaced. An original that is read in place may be deleted soon, so a copy always replaces it. A newer original does
 * too, unless no recipient has received an offer of the old one yet.
 */
export function shouldReplaceContent(added: FileUse, known: FileUse): boolean {
  return known.isInPlace && !(added.isInPlace && [...known.offers.values()].includes('unsent'));
}

/**
 * A newer offer lets a file that was deleted on this device be downloaded again, because the sender is waiting for the
 * download. A paused file stays paused.
 */
export function trackOffer(use: FileUse, offeredMs: number): void {
  if (offeredMs <= use.offeredMs) return;
  if (use.offeredMs > 0 && !use.isPaused) use.isDeclined = false;
  use.offeredMs = offeredMs;
}

export function newFileUse(): FileUse {
  const flags = { isKept: false, isDeclined: false, isInPlace: false, isOlderThanCache: false };
  return {
    ...flags,
    isPaused: false,
    isThroughMember: false,
    wasSpare: false,
    usedMs: 0,
    offeredMs: 0,
    requests: new Set(),
    offers: new Map(),
  };
}

export function encodeFileUse(use: FileUse): Bytes {
  return encodeCbor({
    v: 1,
    flags: [
      ...FLAGS.flatMap(([flag, stored]) => (use[flag] ? stored : [])),
      ...[...use.requests].slice(-REQUESTS_STORED_MAX),
    ],
    usedMs: Math.floor(use.usedMs),
    offeredMs: Math.floor(use.offeredMs),
    offers: [...use.offers].slice(-POOLS_STORED_MAX),
  });
}

/** Without a valid row, the file is never deleted automatically. */
export function decodeFileUse(row: Bytes | undefined): FileUse {
  const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
  if (!decoded?.ok) return { ...newFileUse(), isOlderThanCache: true };
  const { flags, usedMs, offeredMs = 0, offers } = decoded.value;
  const requests = new Set(flags.filter((flag) => flag.startsWith(REQUEST_FLAG)));
  const use = { ...newFileUse(), usedMs, offeredMs, requests, offers: new Map(offers) };
  for (const [flag, stored] of FLAGS) use[flag] = flags.includes(stored);
  return use;
}
