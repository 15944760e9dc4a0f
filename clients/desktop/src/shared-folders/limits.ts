// Limits of shared folders.

/** The times by which a folder works. */
export const FOLDER_TIMING = {
  /** Events of the watcher are gathered for this long. */
  gatherMs: 25,
  /** A file is read once it is this old: a later write within the same tick of the file system's clock would not be seen. */
  settleMs: 20,
  /** A file that was read is not read again for this long, plus ten times what the reading took. */
  restMs: 1_000,
  /** Deletions are told once nothing more has vanished for this long, so that an emptied folder is seen as such. */
  deletionQuietMs: 1_000,
  /** What has failed is tried again after this time, if nothing suggests it earlier. */
  retryMs: 30_000,
  /** How often a missing marker is looked for, and the first pause before a batch is asked for again. */
  markerMs: 3_000,
};
export type Timing = typeof FOLDER_TIMING;

/** Like `settleMs`, on a file system that counts whole seconds. FAT counts two. */
export const COARSE_SETTLE_MS = 2_100;
/** For each so many paths that have failed, `retryMs` is added once more. */
export const RETRIED_PATHS = 10_000;
/** Deletions wait at most this long for the end of further ones. */
export const DELETION_WAIT_MAX_MS = 60_000;
/** A folder counts as emptied if it had at least this many files. */
export const EMPTIED_FILES_MIN = 2;
/** All files are compared this often, and as often as the second value if a directory cannot be watched. */
export const RESCAN_MS = 3_600_000;
export const UNWATCHED_RESCAN_MS = 60_000;
/** After this many events in a row, all files are compared: Linux drops events from 16,384 on, and Node does not say so. */
export const EVENTS_IN_A_ROW_MAX = 8_000;
/** Work on the disk lets other work run after this time. */
export const TURN_MS = 15;
/** A scan tells what it has found after it has read this much, so that transfers begin early. */
export const UNTOLD_BYTES_MAX = 32 * 2 ** 20;
/** A file of this size is read between the turns of its folder, so that other changes pass it. */
export const LARGE_FILE_BYTES = 32 * 2 ** 20;
/** Versions with equal vectors share one. So many different ones are remembered for that. */
export const SHARED_VECTORS_MAX = 1_024;
/** Further batches of other devices are refused. */
export const VERSIONS_MAX = 2_000_000;
export const IGNORE_FILE_BYTES_MAX = 256 * 1024;
export const WANTED_PATHS_MAX = 1_000;

export const BIN_BYTES = 10 ** 9;
/** A file in the bin counts as at least one block of a disk, so that the limit also bounds their number. */
export const BINNED_BYTES_MIN = 4_096;
export const BIN_DAYS = 30;
export const CONFLICT_NAMES_MAX = 100;
/** Downloads leave this much of the disk free. */
export const FREE_BYTES_MIN = 64 * 2 ** 20;

/** Files that a folder fetches at a time, and blocks of one file. */
export const DOWNLOADS_MAX = 128;
export const BLOCKS_AT_ONCE_MAX = 16;
/** What one device is asked for at a time. The bytes count for the beginnings of files, and again for their further blocks. */
export const OPEN_BYTES_MAX = 8 * 2 ** 20;
export const OPEN_REQUESTS_MAX = 256;
/** Requests of one device that wait for their answer. Further ones are dropped. */
export const WAITING_REQUESTS_MAX = 4 * OPEN_REQUESTS_MAX;
/** From this many requested bytes on, the direct connection is opened. */
export const DIRECT_FROM_BYTES = 2 ** 20;
/** Requests fail if the device sends nothing for this long. */
export const SILENCE_MS = 20_000;
export const SENT_BUFFER_HIGH_BYTES = 2 ** 20;
export const BATCHES_AT_ONCE_MAX = 32;
/** Batches of one device that are asked for again. Further ones come with the next connection. */
export const MISSED_BATCHES_MAX = 4_096;
/** Devices of its folders with which an agent connects in one pool, beside its neighbours. */
export const WANTED_DEVICES_MAX = 8;
