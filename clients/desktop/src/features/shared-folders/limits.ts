// Defines the limits and timings of shared folders.

/** These timings control the work of a running folder. */
export const FOLDER_TIMING = {
  /** The watcher's events are collected for this long before a scan. */
  gatherMs: 25,
  /**
   * A file is read only once it is this old, because a later write within the same tick of the file system's clock
   * would go unnoticed.
   */
  settleMs: 20,
  /** A file that was read is not read again for this long, plus ten times the duration of the read. */
  restMs: 1_000,
  /** Deletions are sent once nothing more has vanished for this long, so that an emptied folder can be recognised. */
  deletionQuietMs: 1_000,
  /** A gap of this length ends a burst of deleted or overwritten files. */
  burstGapMs: 30_000,
  /** A failed path is tried again after this time, unless an event triggers an earlier retry. */
  retryMs: 30_000,
  /** A missing marker file is polled at this interval, which is also the first delay before a batch is requested again. */
  markerMs: 3_000,
  /** A problem that has lasted this long needs the person's attention. A file that has grown for this long is read as it is. */
  lastingMs: 10_000,
  /** A device waits this long for the other devices' index and history before it classifies files that may be old copies. */
  recallMs: 15_000,
  /** Changes are collected for this long before they go into a bundle. The time is short, because people close their laptops. */
  bundleMs: 1_000,
};
export type Timing = typeof FOLDER_TIMING;

/** This time replaces `settleMs` on a file system whose times are in whole seconds. FAT has a resolution of two seconds. */
export const COARSE_SETTLE_MS = 2_100;
/** The delay before a retry grows by `retryMs` for each multiple of this number of failed paths. */
export const RETRIED_PATHS = 10_000;
/** While files keep vanishing, deletions are delayed for at most this long. */
export const DELETION_WAIT_MAX_MS = 60_000;
/** A folder can count as emptied only if at least this many files are gone. */
export const EMPTIED_FILES_MIN = 3;
/**
 * Files that are deleted or overwritten in quick succession form a burst, which lasts up to `longestMs`. Up to
 * `fewFiles` overwritten files are sent at once. A burst needs the person's decision if it affects `share` of all
 * files, and at least `manyFiles` files.
 */
export const BURST = { longestMs: 600_000, fewFiles: 4, manyFiles: 10, share: 0.5 };
/** A file that grows faster than this is assumed to be a copy in progress, and is read when the copying has ended. */
export const GROWTH_BYTES_PER_MS_MAX = 1_000;
/** A full scan runs at this interval. `UNWATCHED_RESCAN_MS` applies instead if a directory cannot be watched. */
export const RESCAN_MS = 3_600_000;
export const UNWATCHED_RESCAN_MS = 60_000;
/**
 * After this many watcher events in a row, all files are compared, because Linux drops events from 16,384 on and Node
 * does not report that.
 */
export const EVENTS_IN_A_ROW_MAX = 8_000;
/** Synchronous disk work yields to the event loop after this time. */
export const TIME_SLICE_MS = 15;
/** A scan sends its findings each time it has read this many bytes, so that transfers begin early. */
export const UNPUBLISHED_BYTES_MAX = 32 * 2 ** 20;
/** Files of at least this size are read outside the folder's work loop, so that they do not delay other changes. */
export const LARGE_FILE_BYTES = 32 * 2 ** 20;
/**
 * A page of a stored map is split when it exceeds `PAGE_BYTES`. A working folder keeps up to `CACHED_PAGES_MAX` pages
 * of each map in memory.
 */
export const PAGE_BYTES = 4_096;
export const CACHED_PAGES_MAX = 512;
/** Once the index has this many versions, further batches of other devices are refused. */
export const VERSIONS_MAX = 2_000_000;
export const IGNORE_FILE_BYTES_MAX = 256 * 1024;
/** At most this many unconfirmed states of a folder's `.gitignore` files apply at once. The oldest states are kept. */
export const HELD_RULE_SETS_MAX = 16;
export const WANTED_PATHS_MAX = 1_000;

export const BIN_BYTES = 10 ** 9;
/** A file in the bin counts as at least one disk block, so that the size limit also bounds the number of files. */
export const BINNED_BYTES_MIN = 4_096;
/** The bin keeps files, and the history keeps replaced batches, for this many days. */
export const BIN_DAYS = 30;
export const DAY_MS = 86_400_000;
/** On a busy computer, the estimate of the servers' time may lag by up to this much. */
export const SERVER_TIME_LAG_MAX_MS = 5_000;
/** A folder notifies the person after its changes have had no second copy for this long. */
export const OUT_OF_SYNC_MS = 3 * DAY_MS;
/** These limits apply to the spare copies of a device's own files. The copies use at most `shareOfBin` of the bin's space. */
export const SPARES = {
  fileBytesMax: 8 * 2 ** 20,
  filesMax: 10_000,
  shareOfBin: 0.5,
  freeBytesMin: 256 * 2 ** 20,
};
/**
 * For this long, a file in the bin is checked often in case a program still writes to the file. Afterwards the file is
 * checked with each full scan.
 */
export const BIN_WATCH_MS = 600_000;
/** For this long, the status reports that files were deleted from the bin early. */
export const BIN_LOSS_SHOWN_MS = 7 * DAY_MS;
/**
 * These limits apply to the replaced batches in the history. Beyond the limits, the batches that were current for the
 * shortest time are deleted first.
 */
export const HISTORY_BATCHES_MAX = 20_000;
export const HISTORY_BYTES_MAX = 64 * 2 ** 20;
/** Replaced batches stay in memory for this long after another device has asked for them. */
export const RECALLED_KEPT_MS = 60_000;
/** Another device's progress is saved at most once in this time, which depends on whether the progress has changed. */
export const PROGRESS_SAVE_MS = { changed: 60_000, unchanged: 3_600_000 };
/** Reading the system's list of locks takes milliseconds, so the list is cached for this long. */
export const LOCKS_KEPT_MS = 200;
/** Downloads leave this much of the disk free. */
export const FREE_BYTES_MIN = 64 * 2 ** 20;

/** A folder fetches up to `DOWNLOADS_MAX` files at a time, and up to `BLOCKS_AT_ONCE_MAX` blocks of each file. */
export const DOWNLOADS_MAX = 128;
export const BLOCKS_AT_ONCE_MAX = 16;
/** At most this many requests of one device wait for an answer. Further requests are dropped. */
export const WAITING_REQUESTS_MAX = 1_024;
/**
 * At most this many missed batches of one device are requested again. Any other missed batches arrive with the next
 * connection.
 */
export const MISSED_BATCHES_MAX = 4_096;
/** For its shared folders, an agent connects to at most this many devices in one pool, in addition to its neighbours. */
export const WANTED_DEVICES_MAX = 8;

/**
 * These limits apply to one folder's bundles on this device. The bundles total at most `bytesMax`, and at most twice
 * the mailbox's largest file. Outdated bundles that await their replacements may use as much again. Batches are packed
 * together up to `usualBytes`. After `burst` bundles within `burst` times `pauseMs`, each further bundle waits for
 * `pauseMs`.
 */
export const BUNDLES = {
  bytesMax: 512 * 2 ** 20,
  usualBytes: 32 * 2 ** 20,
  countMax: 64,
  burst: 10,
  pauseMs: 120_000,
};
/**
 * Before the agent stops, it sends changes for up to `waitMs`, because Docker kills a program after ten seconds. A
 * folder with more than `scannedFilesMax` files relies on its watcher, because a full scan would use up that time.
 */
export const LAST_CHANGES = { waitMs: 7_000, pollMs: 100, scannedFilesMax: 20_000 };
/** An always-on device gives these shares of its disk limit to all shared folders together, and to the bin of each folder. */
export const KEPT_SHARE = { folders: 0.5, bin: 0.05 };
/**
 * An always-on device checks its folders every `checkMs`. The device keeps a folder for `withoutPoolMs` after it has
 * ceased to be in the folder's pool.
 */
export const KEPT = { checkMs: 60_000, withoutPoolMs: 30 * DAY_MS };

/** The agent polls at this interval for changes that a window must be told about. */
export const SUMMARY_POLL_MS = 400;
/** A window lists at most this many file names in a result, or in a question such as the one about a large deletion. */
export const NAMED_FILES_MAX = 50;
/** A person who joins a folder chooses among at most this many directories. */
export const PREVIEWED_DIRECTORIES_MAX = 200;
/**
 * A window's list asks other devices for at most `PROBED_FILES_MAX` versions of one row, and waits at most `PROBING_MS`
 * for all rows.
 */
export const PROBED_FILES_MAX = 16;
export const PROBING_MS = 3_000;
/** The history or the offered folder that a window has listed stays in memory for this long. */
export const LISTED_PAST_KEPT_MS = 60_000;
