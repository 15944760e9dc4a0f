// The limits of this layer. Each name ends with its unit.

/** Files up to this size are downloaded automatically, unless the person has set another. */
export const AUTO_DOWNLOAD_BYTES_MAX = 1024 * 1024 * 1024;
/** The same on a phone. */
export const PHONE_AUTO_DOWNLOAD_BYTES_MAX = 50_000_000;
/** The same on a network that costs money. */
export const METERED_AUTO_DOWNLOAD_BYTES_MAX = 10_000_000;
/** The size of the cache of files, unless the person has set another. */
export const CACHE_BYTES = 20_000_000_000;
/** The same on a phone. */
export const PHONE_CACHE_BYTES = 2_000_000_000;
/** A file up to this size comes by itself even if the files that are awaited would fill the cache. */
export const SMALL_FILE_BYTES_MAX = 20_000_000;
/** The blocks of a file of this size or more, and those of a stream, are sent while it is hashed. */
export const PREFETCH_BYTES_MIN = 32 * 1024 * 1024;
/** Blocks that a device takes before the offer has arrived: 4 GiB. */
export const PREFETCH_BLOCKS_MAX = 16_384;
/** A draft is announced when it has doubled, or has grown by this many blocks. */
export const PREFETCH_STEP_BLOCKS_MAX = 32;
/** A draft that has grown less is announced after this time. */
export const PREFETCH_ANNOUNCE_MS = 200;
/** A finished draft is deleted if its offer does not arrive within this time. */
export const PREFETCH_WAIT_MS = 60_000;
/** Sample blocks that are fetched of a file that is here already from another pool. At most 8. */
export const SAMPLE_BLOCKS = 4;
/** For a file with at least this many blocks, the files that are here are searched for blocks to reuse. */
export const REUSE_BLOCKS_MIN = 8;
/** Blocks in the index for that search: 64 GiB of files, which take about 25 MB of memory. */
export const REUSE_INDEX_BLOCKS_MAX = 262_144;
/** The index is freed after this time without a search. */
export const REUSE_INDEX_KEPT_MS = 60_000;
export const REUSE_PARALLEL_BLOCKS = 4;
/** A draft is stopped once one in this many of its blocks is here already. */
export const PREFETCH_BLOCKS_PER_KNOWN_MIN = 16;
/** Requests of one device for leaves that are answered at once; more are refused. */
export const LEAF_REQUESTS_SERVED_MAX = 16;
/** A block that could not be read from the disk is offered again after this time. */
export const UNREADABLE_PAUSE_MS = 5_000;
/** A read of an incomplete file fails if no block arrives for this long. */
export const READ_WAIT_MS = 30_000;
/** Files and folders in a folder. */
export const FOLDER_ENTRIES_MAX = 500_000;
/** The paths of a folder together, with 15 bytes for each. */
export const FOLDER_MANIFEST_BYTES_MAX = 64 * 1024 * 1024;
export const FOLDER_PATH_BYTES_MAX = 4096;
/**
 * In a folder's archive, files from this size on start at a block boundary. Of smaller files, about one per this many bytes does.
 */
export const FOLDER_ALIGNED_BYTES = 4 * 1024 * 1024;
/** In a deeper path, everything from this depth on is saved as one name. */
export const FOLDER_DEPTH_MAX = 64;
/** Free space that automatic downloads leave for messages, which share the storage. */
export const FREE_BYTES_RESERVED = 64 * 1024 * 1024;
/** Files per `seek` frame. While a peer provides this many downloads, it gets no further `seek` frame. */
export const FILES_SOUGHT_MAX = 256;
/** Pause between two `seek` frames to one device. */
export const SEEK_PAUSE_MS = 100;
/** Hash tree pages in memory, of at most 256 KiB each. */
export const HASH_PAGES_CACHED = 64;
/** Different sizes that offers may claim for one root hash. At most one of them is true. */
export const SIZES_PER_ROOT_MAX = 8;
export const DOWNLOADS_ACTIVE_MAX = 3;
/** Two, so that one block is on its way while the next is read. */
export const REQUESTS_PER_CONNECTION_MIN = 2;
export const REQUESTS_PER_SOURCE_MAX = 32;
/** A source is asked for as many blocks as it sends in this time and one round trip. */
export const REQUEST_QUEUE_MS = 400;
/** Extra connections are opened for this many blocks or more. */
export const EXTRA_BLOCKS_MIN = 8;
/** A source forgets which blocks of a file it has handed out when nobody has asked for this long. */
export const HANDED_OUT_KEPT_MS = 30_000;
/** Blocks of one file that are requested, being verified or being written. */
export const BLOCKS_PENDING_MAX = 64;
/** Queued requests of one peer; more are refused. */
export const REQUESTS_SERVED_MAX = 128;
/** Open requests to one device. */
export const REQUESTS_PER_PEER_MAX = 64;
/** Blocks that are read from the disk before the channel has room for them. */
export const READ_AHEAD_BLOCKS = 4;
/** Invalid blocks of a file after which a source is not asked for it again. */
export const SOURCE_STRIKES_MAX = 3;
export const SOURCE_SILENCE_MS = 10_000;
/** How long a source may be silent while its connection carries other blocks. */
export const BUSY_SOURCE_SILENCE_MS = 60_000;
export const BITFIELD_SAVE_MS = 500;
/** New blocks are announced after this time. Each device on a block's way through a pool adds this delay. */
export const HAVE_UPDATE_MS = 100;
/** Bytes of a file's block list that are compared per HAVE_UPDATE_MS: enough for a file of 32 GiB. */
export const HAVE_BYTES_PER_UPDATE = 16 * 1024;
export const SPEED_SAMPLE_MS = 500;
/** While connected devices together send at least this, no block is fetched from the mailbox beside them. */
export const FAST_PEERS_BYTES_PER_SECOND = 2 * 1024 * 1024;
/** They have this long to reach that rate, and are left alone with a file that they will finish within this time. */
export const SLOW_PEERS_MS = 2_000;
export const PICK_SCAN_BLOCKS_MAX = 4096;
/** Blocks that are hashed at once while a file is imported. */
export const HASH_PARALLEL_BLOCKS = 4;
/** So many devices keep a file, including that of its author. */
export const COPIES_KEPT = 3;
/** With three, the devices of a small pool could hardly make room. */
export const COPIES_KEPT_IN_SMALL_POOL = 2;
export const SMALL_POOL_DEVICES_MAX = 4;
/** Other devices whose copy of a file is remembered. */
export const COPIES_KNOWN_MAX = 32;
/** A copy counts for this long after its device has confirmed it. */
export const COPY_TRUSTED_MS = 30 * 86_400_000;
/** A confirmation replaces a stored one only after this time, so that not each meeting writes a row for each file. */
export const COPY_RENEWED_MS = 7 * 86_400_000;

/** [FILE-27] Up to this many rows of files are all read at a start. */
export const FILES_READ_AT_START_MAX = 2_000;
/** Once the rows of this many roots were read one by one, all are read, which costs less for each. */
export const ROOTS_READ_SINGLY_MAX = 5_000;
