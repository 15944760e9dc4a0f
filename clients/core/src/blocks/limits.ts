// Defines the limits for files, folders and their transfers. Each name includes its unit.

/** Files up to this size are downloaded automatically, unless the person has set another size. */
export const AUTO_DOWNLOAD_BYTES_MAX = 1024 * 1024 * 1024;
/** On a phone, files up to this size are downloaded automatically by default. */
export const PHONE_AUTO_DOWNLOAD_BYTES_MAX = 50_000_000;
/** On a metered network, files up to this size are downloaded automatically by default. */
export const METERED_AUTO_DOWNLOAD_BYTES_MAX = 10_000_000;
/** The file cache has this size, unless the person has set another size. */
export const CACHE_BYTES = 20_000_000_000;
/** On a phone, the file cache has this size by default. */
export const PHONE_CACHE_BYTES = 2_000_000_000;
/** A file up to this size is downloaded automatically even if the awaited files would fill the cache. */
export const SMALL_FILE_BYTES_MAX = 20_000_000;
/** The blocks of a stream, or of a file of at least this size, are sent while the content is still being hashed. */
export const PREFETCH_BYTES_MIN = 32 * 1024 * 1024;
/** A device accepts at most this many blocks (4 GiB) before the offer has arrived. */
export const PREFETCH_BLOCKS_MAX = 16_384;
/** While hashing a file, the sender announces its ready blocks when their number has doubled or grown by this many. */
export const PREFETCH_STEP_BLOCKS_MAX = 32;
/** A prefetch that has grown too little to be announced at once is announced after this time. */
export const PREFETCH_ANNOUNCE_MS = 200;
/** A finished prefetch is deleted if its offer does not arrive within this time. */
export const PREFETCH_WAIT_MS = 60_000;
/**
 * When a second pool offers a stored file, this many blocks are fetched as proof that the pool has it. The value must
 * not exceed 8, because each block is chosen by 4 bytes of one SHA-256 hash.
 */
export const SAMPLE_BLOCKS = 4;
/** For a download with at least this many blocks, the stored files are searched for blocks to reuse. */
export const REUSE_BLOCKS_MIN = 8;
/** The index of reusable blocks has at most this many blocks. They cover 64 GiB of files, and take about 25 MB of memory. */
export const REUSE_INDEX_BLOCKS_MAX = 262_144;
/** The index of reusable blocks is freed after this time without a search. */
export const REUSE_INDEX_KEPT_MS = 60_000;
export const REUSE_PARALLEL_BLOCKS = 4;
/** A prefetch stops if at least one in this many of its blocks is found in local files, from which it can be copied. */
export const PREFETCH_BLOCKS_PER_KNOWN_MIN = 16;
/** At most this many requests for leaves from one device are answered at once. Further requests are refused. */
export const LEAF_REQUESTS_SERVED_MAX = 16;
/** A block that could not be read from the disk is offered again after this time. */
export const UNREADABLE_PAUSE_MS = 5_000;
/** A read of an incomplete file fails if no block arrives for this long. */
export const READ_WAIT_MS = 30_000;
/** A folder may contain at most this many files and folders. */
export const FOLDER_ENTRIES_MAX = 500_000;
/** This limit covers all paths of a folder together, plus 15 bytes for each path. */
export const FOLDER_MANIFEST_BYTES_MAX = 64 * 1024 * 1024;
export const FOLDER_PATH_BYTES_MAX = 4096;
/**
 * In a folder's archive, files of at least this size start at a block boundary. Among smaller files, about one file per
 * this many bytes does so.
 */
export const FOLDER_ALIGNED_BYTES = 4 * 1024 * 1024;
/** When a received folder is saved, path segments from this depth on are joined into a single file name. */
export const FOLDER_DEPTH_MAX = 64;
/** Automatic downloads leave this much space free for messages, which share the storage. */
export const FREE_BYTES_RESERVED = 64 * 1024 * 1024;
/**
 * A `seek` frame, which asks a peer which files it has, lists at most this many. No more such frames are sent to a peer
 * while it is a source for this many downloads.
 */
export const FILES_SOUGHT_MAX = 256;
/** Two `seek` frames to one device are at least this far apart. */
export const SEEK_PAUSE_MS = 100;
/** This many hash tree pages, of at most 256 KiB each, are kept in memory. */
export const HASH_PAGES_CACHED = 64;
/** Offers may claim at most this many different sizes for one root hash. At most one of the sizes is true. */
export const SIZES_PER_ROOT_MAX = 8;
export const DOWNLOADS_ACTIVE_MAX = 3;
/** A connection has at least two open requests, so that one block is on its way while the next block is read. */
export const REQUESTS_PER_CONNECTION_MIN = 2;
export const REQUESTS_PER_SOURCE_MAX = 32;
/** A source is given as many open requests as it can answer in this time plus one round trip. */
export const REQUEST_QUEUE_MS = 400;
/** Extra connections are opened for a download of at least this many blocks. */
export const EXTRA_CONNECTION_BLOCKS_MIN = 8;
/** A source forgets which blocks of a file it has handed out when nobody has asked for this long. */
export const HANDED_OUT_EXPIRY_MS = 30_000;
/** At most this many blocks of one file are requested, being verified or being written at a time. */
export const BLOCKS_PENDING_MAX = 64;
/** At most this many requests of one peer are queued. Further requests are refused. */
export const REQUESTS_SERVED_MAX = 128;
/** At most this many requests to one device are open at a time. */
export const REQUESTS_PER_PEER_MAX = 64;
/** This many blocks are read from disk before the channel has space for them. */
export const READ_AHEAD_BLOCKS = 4;
/** After sending this many invalid blocks of a file, a source is not asked for that file again. */
export const SOURCE_STRIKES_MAX = 3;
export const SOURCE_SILENCE_MS = 10_000;
/** While a source's connection carries other blocks, requests time out after this long instead of SOURCE_SILENCE_MS. */
export const BUSY_SOURCE_SILENCE_MS = 60_000;
export const BITFIELD_SAVE_MS = 500;
/** Newly downloaded blocks are announced to peers after this delay, so each hop from device to device adds it. */
export const HAVE_UPDATE_MS = 100;
/** A bitfield above this size, which means a file above 32 GiB, is scanned for new blocks proportionally less often. */
export const HAVE_BYTES_PER_UPDATE = 16 * 1024;
export const SPEED_SAMPLE_MS = 500;
/** While connected devices together send at least at this rate, no block is fetched from the mailbox in addition. */
export const FAST_PEERS_BYTES_PER_SECOND = 2 * 1024 * 1024;
/**
 * If peers send slower than FAST_PEERS_BYTES_PER_SECOND for this long, blocks are also fetched from the mailbox, except
 * for a file that the peers will finish within this time.
 */
export const SLOW_PEERS_MS = 2_000;
export const PICK_SCAN_BLOCKS_MAX = 4096;
/** This many blocks are hashed at once while a file is imported. */
export const HASH_PARALLEL_BLOCKS = 4;
/** This many devices keep a file, including the author's device. */
export const COPIES_KEPT = 3;
/** A small pool keeps fewer copies, because with three copies its devices could hardly free any space. */
export const COPIES_KEPT_IN_SMALL_POOL = 2;
export const SMALL_POOL_DEVICES_MAX = 4;
/** The copies of a file on at most this many other devices are remembered. */
export const COPIES_KNOWN_MAX = 32;
/** After a device has confirmed that it has a file, other devices rely on that copy for this long. */
export const COPY_TRUSTED_MS = 30 * 86_400_000;
/**
 * When a device confirms again that it has a file, the stored time is updated only if it is this old. Otherwise every
 * new connection would write a row for every file.
 */
export const COPY_REFRESH_INTERVAL_MS = 7 * 86_400_000;

/** [FILE-27] If there are at most this many files, all their rows are read at startup. */
export const FILES_READ_AT_START_MAX = 2_000;
/** Once the rows of this many roots have been read one by one, all rows are read together, which costs less per row. */
export const ROOTS_READ_SINGLY_MAX = 5_000;
