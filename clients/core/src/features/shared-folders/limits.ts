// Defines the limits and timeouts of shared folders.

/**
 * These limits apply to the chunk requests in flight to one device. The byte limit applies twice: once to the first
 * blocks of files, and once to all later blocks.
 */
export const IN_FLIGHT_BYTES_MAX = 8 * 2 ** 20;
export const IN_FLIGHT_REQUESTS_MAX = 256;
/** A direct connection for file transfers is opened once this many bytes are requested from one device at a time. */
export const DIRECT_FROM_BYTES = 2 ** 20;
/** Requests fail if the device sends nothing for this long. */
export const SILENCE_MS = 20_000;
export const BATCHES_AT_ONCE_MAX = 32;

/** An on-demand device lists at most this many versions of one folder. Each version needs about 550 bytes of memory. */
export const ON_DEMAND_VERSIONS_MAX = 300_000;
/**
 * An on-demand device remembers the last versions of DELETED_KEPT_MAX deleted paths per folder, and lists
 * DELETIONS_LISTED_MAX deletions.
 */
export const DELETED_KEPT_MAX = 20_000;
export const DELETIONS_LISTED_MAX = 50;
/**
 * An on-demand device connects to at most this many computers of a folder. One is not enough, because a computer may
 * lack a file.
 */
export const ON_DEMAND_COMPUTERS_MAX = 3;
/** An on-demand device retries batches that it could not fetch, with a delay that doubles from `first` to `longest`. */
export const LIST_AGAIN_PAUSES = { firstMs: 2_000, maxMs: 60_000 };
/** A file read on an on-demand device waits this long for a connection to a computer that is online. */
export const CONNECTION_WAIT_MS = 15_000;
/** A bundle's manifest is not read if it is larger than this. */
export const MANIFEST_BYTES_MAX = 16 * 2 ** 20;
/** A bundle that nobody has confirmed is sent again after this fraction of the time for which the mailbox keeps it. */
export const BUNDLE_LIFE_SHARE = 0.95;
/** An on-demand device deletes `atOnce` delivered bundles at a time, then pauses so that the mailbox can catch up. */
export const WITHDRAWALS = { atOnce: 100, pauseMs: 3_000 };
/**
 * Limits what a computer uploads to the mailbox, so that browsers can use a folder while no computer is online.
 * - It uploads the batches of changes if they total at most `listBytes`.
 * - It uploads the newest files of up to `fileBytes` each, and `contentBytes` in all.
 * - It repacks its bundles when they reach `bytesMax` or `countMax`.
 * - After several bundles in a row, it waits `pauseMs` before each further one.
 * - It renews a bundle after `lifeShare` of its lifetime in the mailbox, in case it then goes offline for long.
 * - A browser's read waits up to `waitMs` for the bundles.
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
 * Limits the bundles in the backup.
 * - A bundle is filled up to `usualBytes`. If over `smallCountMax` are under `smallBytes`, the smaller half is merged.
 * - Replaced or deleted files stay for `keptMs`, but their content only for `shortKeptMs` while space is short.
 * - A folder's bundles are deleted `endedMs` after its backup was turned off.
 * - Another device's bundle is left alone for `youngMs`, because the batches that refer to its files may still follow.
 */
export const IN_BACKUP = {
  usualBytes: 32 * 2 ** 20,
  smallBytes: 8 * 2 ** 20,
  smallCountMax: 32,
  /**
   * An upload of at least this size resumes after a restart. A computer also withdraws its `backedUp` report once this
   * many bytes wait for the backup.
   */
  resumedBytes: 4 * 2 ** 20,
  keptMs: 30 * DAY_MS,
  shortKeptMs: 3 * DAY_MS,
  endedMs: 30 * DAY_MS,
  youngMs: DAY_MS,
  /**
   * A device takes over the uploads that another device should make once the backup has received nothing for this long.
   */
  othersTurnMs: 600_000,
  /** An open folder lists the backup every `listingMs`, and checks every `tidyMs` for bundles that can be deleted. */
  listingMs: 1_800_000,
  tidyMs: DAY_MS,
  /** This is the pause between listings while the backup has no space or a bundle cannot be read. */
  pauseMs: 60_000,
  soonMs: 250,
};
