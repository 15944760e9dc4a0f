// What this device has decided about a file, as opposed to which blocks it has. It has a row of its own, because earlier
// versions refuse a file's row with further fields.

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
/** Each flag, and its name in the row. */
const FLAGS = [
  ['isKept', 'isKept'],
  ['isDeclined', 'isDeclined'],
  ['isPaused', 'isPaused'],
  ['isInPlace', 'isLinked'],
  ['isOlderThanCache', 'isOlderThanCache'],
  ['isThroughMember', 'isThroughMember'],
  ['wasSpare', 'wasSpare'],
] as const;
/** A flag that begins like this names an audience. */
const REQUEST_FLAG = 'for:';
const REQUEST_ID_DIGITS = 24;
/** With `FLAGS`, they must fit into the row's list. */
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
  /** The person wants it never to be deleted to make room. */
  isKept: boolean;
  /** The file was paused or deleted here, so earlier offers do not start a download. */
  isDeclined: boolean;
  /** The person has paused its download, so the part that is here is not deleted to make room. */
  isPaused: boolean;
  /** Its content is the original, which the platform reads in place. */
  isInPlace: boolean;
  /** The file was stored by a version that had no cache and promised to keep files. */
  isOlderThanCache: boolean;
  /** A member's device has relayed at least one of its blocks. */
  isThroughMember: boolean;
  /** The cache has deleted it, and not the person. It comes again if this device becomes one of its keepers. */
  wasSpare: boolean;
  /** When it was last requested or opened; 0 if never. */
  usedMs: number;
  /** The time of its newest offer. A newer one brings a deleted file back. */
  offeredMs: number;
  /** By `requestKey`: the audiences in which the person has asked for it. */
  readonly requests: Set<string>;
  /** By `offerKey`, for each offer of this device: whether a recipient has had all of it. */
  readonly offers: Map<string, 'unsent' | 'sent'>;
}

/** Names to whom a file is offered: a pool or, for a whisper, one user there. Both in hex. */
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
 * Whether newly imported content replaces the same content that is here. A copy is safer than an original. A new original is
 * safer than an old one, which may be deleted soon, unless an offer of the old one is still unsent.
 */
export function isBetterContent(added: FileUse, known: FileUse): boolean {
  return known.isInPlace && !(added.isInPlace && [...known.offers.values()].includes('unsent'));
}

/**
 * A newer offer lets a file that was deleted here be downloaded again, because its sender waits for it. A paused file stays
 * paused.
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

/** Without a valid row, the file is not deleted by itself. */
export function decodeFileUse(row: Bytes | undefined): FileUse {
  const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
  if (!decoded?.ok) return { ...newFileUse(), isOlderThanCache: true };
  const { flags, usedMs, offeredMs = 0, offers } = decoded.value;
  const requests = new Set(flags.filter((flag) => flag.startsWith(REQUEST_FLAG)));
  const use = { ...newFileUse(), usedMs, offeredMs, requests, offers: new Map(offers) };
  for (const [flag, stored] of FLAGS) use[flag] = flags.includes(stored);
  return use;
}
