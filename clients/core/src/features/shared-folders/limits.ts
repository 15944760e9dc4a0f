// Defines the limits and timeouts of shared folders.

/**
 * These limits apply to the open requests to one device. The byte limit applies separately to first blocks and to later
 * blocks.
 */
export const OPEN_BYTES_MAX = 8 * 2 ** 20;
export const OPEN_REQUESTS_MAX = 256;
/** The direct connection is opened once the open requests reach this many bytes. */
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
/** An on-demand device waits between these two times before it asks again for batches that it could not get. */
export const LIST_AGAIN_PAUSES = { firstMs: 2_000, maxMs: 60_000 };
/** A file read on an on-demand device waits this long for a connection to a computer that is online. */
export const CONNECTION_WAIT_MS = 15_000;
/** A bundle's manifest is not read if it is larger than this. */
export const MANIFEST_BYTES_MAX = 16 * 2 ** 20;
/** A bundle that nobody has confirmed is sent again after this fraction of the time for which the mailbox keeps it. */
export const BUNDLE_LIFE_SHARE = 0.95;
/** An on-demand device withdraws `atOnce` bundles at a time, and then pauses so that the mailbox can catch up. */
export const WITHDRAWALS = { atOnce: 100, pauseMs: 3_000 };
/**
 * Limits what a computer uploads to the mailbox for on-demand devices.
 * The computer uploads the batches if they total at most `listBytes`, and the newest files of up to `fileBytes` each
 * and `contentBytes` in all.
 * It repacks its bundles when they reach `bytesMax` or `countMax`. After several bundles in a row, each further bundle
 * waits for `pauseMs`.
 * A bundle is renewed after `lifeShare` of its lifetime in the mailbox, because the computer may be offline for a long
 * time.
 * A read on an on-demand device waits up to `waitMs` for the bundles.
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
 * A bundle is closed at `usualBytes`. If more than `smallCountMax` bundles are under `smallBytes`, the smaller half is
 * merged.
 * Replaced or deleted files stay for `keptMs`, but their content stays only for `shortKeptMs` while space is short.
 * The bundles of a folder that was removed from the backup are deleted after `endedMs`.
 * Another device's bundle is not touched for `youngMs`, because its batches may still follow.
 */
export const IN_BACKUP = {
  usualBytes: 32 * 2 ** 20,
  smallBytes: 8 * 2 ** 20,
  smallCountMax: 32,
  /** An upload of at least this size resumes after a restart. */
  resumedBytes: 4 * 2 ** 20,
  keptMs: 30 * DAY_MS,
  shortKeptMs: 3 * DAY_MS,
  endedMs: 30 * DAY_MS,
  youngMs: DAY_MS,
  /**
   * A device leaves changes to the device that is responsible for uploading them, until the backup has received nothing
   * for this long.
   */
  othersTurnMs: 600_000,
  /** An open folder lists the backup every `listingMs`, and checks every `tidyMs` for bundles that can be deleted. */
  listingMs: 1_800_000,
  tidyMs: DAY_MS,
  /** This is the pause between listings while the backup has no space or a bundle cannot be read. */
  pauseMs: 60_000,
  soonMs: 250,
};
