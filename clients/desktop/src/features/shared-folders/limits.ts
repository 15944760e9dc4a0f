// Limits of shared folders.

/** The times by which a folder works. */
export const FOLDER_TIMING = {
  /** Events of the watcher are gathered for this long. */
  gatherMs: 25,
  /** A file is read once it is this old: a later write within the same tick of the file system's clock would not be seen. */
  settleMs: 20,
  /** A file that was read is not read again for this long, plus ten times what the reading took. */
  restMs: 1_000,
  /** Deletions are sent once nothing more has vanished for this long, so that an emptied folder can be recognised. */
  deletionQuietMs: 1_000,
  /** A pause of this length ends a burst. */
  burstGapMs: 30_000,
  /** What has failed is tried again after this time, if nothing suggests it earlier. */
  retryMs: 30_000,
  /** How often a missing marker is looked for, and the first pause before a batch is asked for again. */
  markerMs: 3_000,
  /** A problem that has lasted this long needs a person, and a file that has grown for this long is read as it is. */
  lastingMs: 10_000,
  /** How long a device waits for the index and the history of the others, before it judges files that may be old copies. */
  recallMs: 15_000,
  /** Changes are gathered for this long before they go into a parcel. It is short, because people close their laptops. */
  bundleMs: 1_000,
};
export type Timing = typeof FOLDER_TIMING;

/** Like `settleMs`, on a file system that counts whole seconds. FAT counts two. */
export const COARSE_SETTLE_MS = 2_100;
/** The pause before a retry grows by `retryMs` for every this many failed paths. */
export const RETRIED_PATHS = 10_000;
/** While files keep vanishing, deletions are held back for at most this long. */
export const DELETION_WAIT_MAX_MS = 60_000;
/** A folder can count as emptied only if at least this many files are gone. */
export const EMPTIED_FILES_MIN = 3;
/**
 * Files that are deleted or overwritten one after another form a burst, for up to `longestMs`. Up to `fewFiles`
 * overwritten ones are told at once. A burst waits for the person if it takes `share` of all files, and at least `manyFiles`.
 */
export const BURST = { longestMs: 600_000, fewFiles: 4, manyFiles: 10, share: 0.5 };
/** A file that grows faster is being copied, and is read when that has ended. */
export const GROWTH_BYTES_PER_MS_MAX = 1_000;
/** The interval between full scans. `UNWATCHED_RESCAN_MS` applies instead if a directory cannot be watched. */
export const RESCAN_MS = 3_600_000;
export const UNWATCHED_RESCAN_MS = 60_000;
/** After this many events in a row, all files are compared: Linux drops events from 16,384 on, and Node does not say so. */
export const EVENTS_IN_A_ROW_MAX = 8_000;
/** Work on the disk lets other work run after this time. */
export const TURN_MS = 15;
/** A scan sends what it has found each time it has read this much, so that transfers begin early. */
export const UNTOLD_BYTES_MAX = 32 * 2 ** 20;
/** Files of at least this size are read outside the turns of their folder, so that they do not hold up other changes. */
export const LARGE_FILE_BYTES = 32 * 2 ** 20;
/** A page of a stored map is split beyond this size. A working folder keeps this many pages of each map in memory. */
export const PAGE_BYTES = 4_096;
export const CACHED_PAGES_MAX = 512;
/** Once the index has this many versions, further batches of other devices are refused. */
export const VERSIONS_MAX = 2_000_000;
export const IGNORE_FILE_BYTES_MAX = 256 * 1024;
/** How many unconfirmed states of a folder's `.gitignore` files hold at once. The oldest are kept. */
export const HELD_RULE_SETS_MAX = 16;
export const WANTED_PATHS_MAX = 1_000;

export const BIN_BYTES = 10 ** 9;
/** A file in the bin counts as at least one block of a disk, so that the limit also bounds their number. */
export const BINNED_BYTES_MIN = 4_096;
/** How long the bin keeps files, and how long the history keeps replaced batches. */
export const BIN_DAYS = 30;
export const DAY_MS = 86_400_000;
/** How late a busy computer may have read the servers' time. */
export const SERVER_TIME_LAG_MAX_MS = 5_000;
/** After this long without a second copy of its changes, a folder tells its person. */
export const OUT_OF_STEP_MS = 3 * DAY_MS;
/** Limits for the spare copies of a device's own files. They take at most `shareOfBin` of the bin's room. */
export const SPARES = {
  fileBytesMax: 8 * 2 ** 20,
  filesMax: 10_000,
  shareOfBin: 0.5,
  freeBytesMin: 256 * 2 ** 20,
};
/** For this long, a file in the bin is checked often for a program that still writes to it; afterwards with each full scan. */
export const BIN_WATCH_MS = 600_000;
/** How long the status says that files have left the bin early. */
export const BIN_LOSS_SHOWN_MS = 7 * DAY_MS;
/** Limits for the replaced batches in the history. Beyond them, the batches that were current for the shortest time go first. */
export const HISTORY_BATCHES_MAX = 20_000;
export const HISTORY_BYTES_MAX = 64 * 2 ** 20;
/** Replaced batches stay in memory for this long after another device has asked for them. */
export const RECALLED_KEPT_MS = 60_000;
/** The least time between two saves of another device's progress, depending on whether the progress has changed. */
export const PROGRESS_SAVE_MS = { changed: 60_000, unchanged: 3_600_000 };
/** Reading the system's list of locks takes milliseconds, so the list is cached for this long. */
export const LOCKS_KEPT_MS = 200;
/** Downloads leave this much of the disk free. */
export const FREE_BYTES_MIN = 64 * 2 ** 20;

/** Files that a folder fetches at a time, and blocks of one file. */
export const DOWNLOADS_MAX = 128;
export const BLOCKS_AT_ONCE_MAX = 16;
/** Requests of one device that wait for their answer. Further ones are dropped. */
export const WAITING_REQUESTS_MAX = 1_024;
/** At most this many missed batches of one device are requested again. Any others come with the next connection. */
export const MISSED_BATCHES_MAX = 4_096;
/** How many devices of its shared folders an agent connects to in one pool, in addition to its neighbours. */
export const WANTED_DEVICES_MAX = 8;

/**
 * Limits for the parcels of one folder on this device. All together have at most `bytesMax`, and at most twice the mailbox's largest
 * file; outdated ones that wait for their successors have as much again. Batches are packed together up to `usualBytes`. After `burst` parcels in `burst` times `pauseMs`, each waits for `pauseMs`.
 */
export const BUNDLES = {
  bytesMax: 512 * 2 ** 20,
  usualBytes: 32 * 2 ** 20,
  countMax: 64,
  burst: 10,
  pauseMs: 120_000,
};
/**
 * Before the agent stops, it sends for up to `waitMs`. Docker kills a program after ten seconds. A folder with more files than
 * `scannedFilesMax` relies on its watcher, because comparing them all would use up that time.
 */
export const LAST_CHANGES = { waitMs: 7_000, pollMs: 100, scannedFilesMax: 20_000 };
/** The share of its disk limit that an always-on device gives to shared folders, and to the bin of each. */
export const KEPT_SHARE = { folders: 0.5, bin: 0.05 };
/** How often an always-on device checks its folders, and how long it keeps one whose pool it is not in. */
export const KEPT = { checkMs: 60_000, withoutPoolMs: 30 * DAY_MS };

/** How often the agent looks whether a window has to be told something new. */
export const SUMMARY_POLL_MS = 400;
/** The most file names that a window lists in a question, such as about a large deletion, or in a result. */
export const NAMED_FILES_MAX = 50;
/** The most directories among which a person chooses when they join. */
export const PREVIEWED_DIRECTORIES_MAX = 200;
/** A window's list asks other devices for at most this many versions of one row, and waits this long for all rows. */
export const PROBED_FILES_MAX = 16;
export const PROBING_MS = 3_000;
/** The history or the offered folder that a window has listed stays in memory for this long. */
export const LISTED_PAST_KEPT_MS = 60_000;
