/** Limits for the open requests to one device. The byte limit applies separately to first blocks and to further blocks. */
export const OPEN_BYTES_MAX = 8 * 2 ** 20;
export const OPEN_REQUESTS_MAX = 256;
/** From this many requested bytes on, the direct connection is opened. */
export const DIRECT_FROM_BYTES = 2 ** 20;
/** Requests fail if the device sends nothing for this long. */
export const SILENCE_MS = 20_000;
export const BATCHES_AT_ONCE_MAX = 32;

/** A guest lists at most this many versions of one folder. Each takes about 550 bytes of memory. */
export const ON_DEMAND_VERSIONS_MAX = 300_000;
/** A guest remembers the last versions of this many deleted paths of one folder, and lists this many deletions. */
export const DELETED_KEPT_MAX = 20_000;
export const DELETIONS_LISTED_MAX = 50;
/** How many computers of a folder a guest connects to. More than one, because a computer may lack a file. */
export const ON_DEMAND_COMPUTERS_MAX = 3;
/** The first and the longest pause before a guest asks again for batches that it could not get. */
export const LIST_AGAIN_MS = { first: 2_000, longest: 60_000 };
/** How long a guest's read of a file waits for a connection to a computer that is online. */
export const CONNECTION_WAIT_MS = 15_000;
/** The most bytes of a parcel's manifest that are read. */
export const MANIFEST_BYTES_MAX = 16 * 2 ** 20;
/** A parcel that nobody has taken is sent anew after this share of the time for which the mailbox keeps it. */
export const BUNDLE_LIFE_SHARE = 0.95;
/** A guest withdraws this many parcels at a time, with a pause in which the mailbox can follow. */
export const WITHDRAWALS = { atOnce: 100, pauseMs: 3_000 };
/**
 * What a computer leaves in the mailbox for guests: the batches, if they have at most `listBytes`, and the newest files of up to
 * `fileBytes`, with `contentBytes` in all. It packs its parcels anew when they reach `bytesMax` or `countMax`. After several
 * parcels in a row, each waits for `pauseMs`. A parcel is renewed after `lifeShare` of its time in the mailbox, because the computer may
 * be off for long. A guest's read waits for them for `waitMs`.
 */
export const FOR_ON_DEMAND_DEVICES = {
  listBytes: 8 * 2 ** 20,
  fileBytes: 4 * 2 ** 20,
  contentBytes: 16 * 2 ** 20,
  bytesMax: 32 * 2 ** 20,
  countMax: 64,
  pauseMs: 300_000,
  lifeShare: 0.5,
  waitMs: 60_000,
};

const DAY_MS = 86_400_000;
/**
 * The parcels in the backup. One is closed at `usualBytes`. Beyond `smallCountMax` parcels under `smallBytes`, the smaller half is
 * merged. What is replaced or deleted stays for `keptMs`, and its content only for `shortKeptMs` while room is short. The parcels of a folder that was
 * taken out of the backup go after `endedMs`. Somebody else's parcel is left alone for `youngMs`, because its batches may follow.
 */
export const IN_BACKUP = {
  usualBytes: 32 * 2 ** 20,
  smallBytes: 8 * 2 ** 20,
  smallCountMax: 32,
  /** From this size on, an upload goes on after a restart. */
  resumedBytes: 4 * 2 ** 20,
  keptMs: 30 * DAY_MS,
  shortKeptMs: 3 * DAY_MS,
  endedMs: 30 * DAY_MS,
  youngMs: DAY_MS,
  /** Changes are left to the device whose turn it is, until the backup has got nothing for this long. */
  othersTurnMs: 600_000,
  /** How often an open folder lists the backup, and looks for what can go. */
  listingMs: 1_800_000,
  tidyMs: DAY_MS,
  /** The pause between looks while there is no room, or a parcel cannot be read. */
  pauseMs: 60_000,
  soonMs: 250,
};
