// Limits of the client. Those of the protocol are in the protocol package. Each name ends with its unit.

export const REQUEST_TIMEOUT_MS = 8_000;
/** Attempts of an idempotent request, on different nodes. */
export const REQUEST_TRIES_MAX = 3;
/** Pauses before a refused request that no person waits for is made again. */
export const RETRY_FIRST_MS = 250;
export const RETRY_MAX_MS = 8_000;
/** Longest further pause that a node can ask for. */
export const RETRY_AFTER_MAX_MS = 60_000;
/** Such requests that can wait for their next try. */
export const RETRIES_WAITING_MAX = 1_000;
/** Tries of such a request while a node does not know a chain: about two minutes. */
export const LAGGING_NODE_TRIES_MAX = 25;
export const REQUESTS_PENDING_MAX = 256;
/** A signal that the node has not refused by then counts as passed on. */
export const SIGNAL_REFUSAL_MS = 2_000;
/** If the node sent nothing at all in that time, it must answer a ping within this one. */
export const SIGNAL_SILENCE_MS = 4_000;
export const SIGNALS_PENDING_MAX = 2_048;
/** A socket without a hello by then is closed. */
export const HELLO_TIMEOUT_MS = 5_000;
/** When thousands return at once, `auth` waits in a queue, and a new socket would begin at its end. Heartbeats notice a dead node. */
export const AUTH_TIMEOUT_MS = 50_000;
/** Together the time for which nobody can reach an idle device whose machine is gone. */
export const HEARTBEAT_MS = 5_000;
export const HEARTBEAT_SILENCE_MS = 5_000;
/** HEARTBEAT_SILENCE_MS after a network change, when the old socket is probably dead. */
export const NETWORK_CHANGE_SILENCE_MS = 2_000;
export const RECONNECT_FIRST_MS = 120;
export const RECONNECT_MAX_MS = 8_000;
/** While the servers do not know this device: only a restored backup could change that. */
export const UNKNOWN_DEVICE_RECONNECT_MAX_MS = 10 * 60_000;
/** How long the view reports that a node is running again. */
export const NODE_BACK_SHOWN_MS = 10_000;
/** How long a node counts as stopped after its socket broke, whatever the other nodes report. */
export const NODE_SUSPECT_MS = 4_000;
export const NOTICE_LIFE_MS = 8_000;
export const NOTICES_MAX = 5;

/** A device gets new keys once its old ones expire within this time, which is 60 days after it was added. */
export const DEVICE_RENEWAL_MS = 30 * 24 * 3600 * 1000;
/** If that has not succeeded by then, the person is told. */
export const DEVICE_WARNING_MS = 15 * 24 * 3600 * 1000;
export const DEVICE_EXPIRY_CHECK_MS = 6 * 3600 * 1000;

/** How long the other device may take for a pairing step that needs no person. */
export const PAIRING_REPLY_MS = 15_000;
/** How long the node may take to confirm that this device left the pairing. */
export const PAIRING_LEAVE_MS = 2_000;
/** How many times a new device that has signed asks whether the cluster knows it, over about ten seconds. */
export const PAIRING_CONFIRM_TRIES_MAX = 10;
/** Messages of the other device that are queued until they are read. */
export const PAIRING_BODIES_MAX = 16;
/** Attempts to add the new device when the account's chain grew in the meantime. */
export const PAIRING_STATEMENT_TRIES_MAX = 4;

/** Pages that one fetch of a chain reads at most. A longer chain is refused. */
export const CHAIN_PAGES_MAX = 128;

/** Up to this many online devices form a full mesh; more form a skip graph (mesh/neighbours.ts). */
export const FULL_MESH_DEVICES_MAX = 8;
/** In all pools together. */
export const CONNECTIONS_MAX = 64;
/** The same for an always-on device, which everybody in all its pools wants to reach. */
export const ALWAYS_ON_CONNECTIONS_MAX = 256;
/** Older devices per pool for which this one looks for another neighbour. */
export const OLDER_DEVICES_MAX = 16;
/** Online devices that are remembered per pool. A server could invent any number. */
export const ONLINE_DEVICES_MAX = 16_000;
export const CONNECT_TIMEOUT_MS = 15_000;
/**
 * How long the first offer waits for an answer, since it may have gone to a dead socket. Doubled for each
 * further offer.
 */
export const ANSWER_TIMEOUT_FIRST_MS = 4_000;
export const CONNECT_RETRY_FIRST_MS = 500;
export const CONNECT_RETRY_MAX_MS = 20_000;
export const DISCONNECTED_WAIT_MS = 2_000;
export const ICE_RESTART_WAIT_MS = 10_000;
/** Signals of one peer that are queued. */
export const SIGNALS_QUEUED_MAX = 128;
/** Devices that may have queued signals. A server could invent any number. */
export const SIGNAL_SENDERS_MAX = 256;
export const CONNECTIONS_REMEMBERED_MAX = 256;
/** Connections that one peer may open per minute. */
export const OFFERS_PER_MINUTE_MAX = 30;
export const PEER_PING_MS = 10_000;
/** In a larger mesh, a device with fewer direct connections looks for spare neighbours. */
export const DIRECT_NEIGHBOURS_MIN = 3;
/** After this many devices that could not be reached, spare neighbours are tried one at a time. */
export const SPARES_TRIED_QUICKLY = 48;
/** A connection that neither side wants is closed once it has carried no file and no circuit for this long. */
export const UNWANTED_CONNECTION_MS = 60_000;
/** Changes of a device's connections are told to its neighbours after this time for each of them. */
export const LINKS_DELAY_MS = 20;
/** Signals and offers of circuits that this device passes on for one neighbour per minute. */
export const PASSED_PER_MINUTE_MAX = 400;
/** Those that it takes from one neighbour for itself. More, so that no single sender can use up what a relay may bring. */
export const BROUGHT_PER_MINUTE_MAX = 2_400;
/** How often a device in a larger mesh looks whether a requested file has no source. */
export const LOCATE_CHECK_MS = 2_000;
/** The longest pause between two questions for its sources. */
export const LOCATE_PAUSE_MAX_MS = 60_000;
/** Such questions that one neighbour may bring per minute. */
export const LOCATES_PER_MINUTE_MAX = 120;
/** A device that has the file tries this long to connect to the one that asks, and to so many of them at once. */
export const ASKER_KEPT_MS = 30_000;
export const ASKERS_MAX = 4;

/** A pair without a direct connection after this time tries a circuit. A direct one replaces it. */
export const CIRCUIT_AFTER_MS = 1_000;
/** The same in a larger mesh, where others pass messages on anyway. */
export const CIRCUIT_AFTER_LARGE_MS = 4_000;
export const CIRCUIT_ANSWER_MS = 4_000;
/** A circuit stays open this long beside the direct connection that replaces it, so that no transfer pauses. */
export const CIRCUIT_OVERLAP_MS = 2_000;
/** The longest pause between two attempts to replace a circuit by a direct connection. */
export const DIRECT_RETRY_MAX_MS = 60_000;
export const CIRCUIT_PING_MS = 5_000;
/** A later answer to a ping does not count. */
export const CIRCUIT_LATE_MS = 10_000;
/** A circuit ends after this long without an answer, or without any of the bulk frames that were sent. */
export const CIRCUIT_SILENCE_MS = 30_000;
/** A circuit gets a new key after this many bytes of a lane, and after CIRCUIT_KEY_MS. */
export const CIRCUIT_KEY_BYTES = 1024 ** 3;
export const CIRCUIT_KEY_MS = 60 * 60_000;
/** Received bytes of a lane that wait for decryption. */
export const CIRCUIT_INBOX_BYTES_MAX = 32 * 1024 * 1024;
/** Circuits that one neighbour may open through this device, or pass to it at once. */
export const CIRCUITS_PER_NEIGHBOUR_MAX = 16;
/** Circuits that a device relays, in all pools together. */
export const RELAYED_CIRCUITS_MAX = 64;
export const ALWAYS_ON_RELAYED_CIRCUITS_MAX = 512;
/** A relay ends a circuit that has carried nothing for this long. Those in use carry pings. */
export const RELAY_IDLE_MS = 40_000;
/** A relay gives no credit while the next connection has this much to send. */
export const RELAY_BUFFER_HIGH_BYTES = 512 * 1024;
/** It accepts no new circuit to a connection that has this many blocks to send. */
export const RELAY_BUFFER_MAX_BYTES = 2 * 1024 * 1024;
/** What a device relays for others in a day, unless its person sets another quota. */
export const RELAY_BYTES_PER_DAY = 5_000_000_000;
export const PHONE_RELAY_BYTES_PER_DAY = 500_000_000;
export const ALWAYS_ON_RELAY_BYTES_PER_DAY = 100_000_000_000;

/** After this many broken promises within STRIKES_KEPT_MS, a source, relay or neighbour rests. */
export const STRIKES_MAX = 3;
export const STRIKES_KEPT_MS = 10 * 60_000;
/** Requests that fail within this time count as one, because they have one cause. */
export const STRIKE_PAUSE_MS = 3_000;
/** Doubled for each further rest, until the device has had no strike for RESTS_KEPT_MS. */
export const REST_FIRST_MS = 30_000;
export const REST_MAX_MS = 16 * 60_000;
export const RESTS_KEPT_MS = 60 * 60_000;
export const SCORES_MAX = 4_096;
/** A device that has found a proof against another waits between this and twice this time before it reports it. */
export const REPORT_DELAY_MS = 20_000;
/** Reports of one device about another that are read in a pool. */
export const REPORTS_PER_DEVICE_MAX = 32;

/** Above this many buffered bytes on a control channel, no further history is sent. */
export const CONTROL_BUFFER_HIGH_BYTES = 256 * 1024;
/** A peer with this many unread bytes on the control channel is disconnected. */
export const CONTROL_BUFFER_MAX_BYTES = 8 * 1024 * 1024;
export const VECTOR_DELAY_MS = 80;
/** Released devices ask for no records. They get those of other authors if they still lack them after this time. */
export const FORWARD_DELAY_MS = 500;
/** If a log has not grown this long after a device was asked for it, the next device is asked too. */
export const WANT_TIMEOUT_MS = 1_000;
/** A device that has sent none of the records that it announced is asked again this often. */
export const SILENCE_CHECK_MS = 10_000;
/** From this many such questions on, each is a strike. */
export const SILENT_CHECKS_MAX = 5;
/**
 * Frames of one peer that wait to be verified. Earlier versions accept 512, and send history without waiting
 * for confirmation.
 */
export const INBOX_FRAMES_MAX = 2_048;
/** Frames of records that may be sent to a peer before it confirms the first of them. */
export const FRAMES_UNCONFIRMED_MAX = 128;
/** A peer that has not confirmed by then is assumed to have refused the records. */
export const CONFIRMATION_TIMEOUT_MS = 5_000;
/** Pages of different logs that one device may ask another for at once. */
export const PAGES_ASKED_MAX = 16;
/** A device that has not sent a page by then is not asked for more of the log. Its channel may be slow. */
export const PAGE_TIMEOUT_MS = 30_000;
/** Records of one log that a device asks for before it has the older ones. It always asks for new ones. */
export const EARLY_RECORDS_PER_LOG_MAX = 256;
/** Bytes of such records in memory, for each pool. Above this, it asks for no more. */
export const EARLY_BYTES_MAX = 8 * 1024 * 1024;
/** Logs per pool. Each device of each member has one, and logs of expired devices stay. */
export const RECORD_LOGS_MAX = 16_384;
/** A device starts another log only after its store was rolled back or its clock was far ahead. */
export const RECORD_LOGS_PER_DEVICE_MAX = 64;

/**
 * Bytes of record bodies that are stored for each author, pool and day. A person who types all day writes less than 1 MiB.
 * Other bodies are fetched again after a restart.
 */
export const BODY_BYTES_PER_DAY_MAX = 16 * 1024 * 1024;
/** Authors and days whose stored bytes are remembered. */
export const BODY_DAYS_MAX = 10_000;
/** Missing bodies that are asked for. */
export const MISSING_BODIES_MAX = 4_096;
/** Pause between two questions for missing bodies. */
export const BODIES_PAUSE_MS = 1_000;
/** A device that lacks a body does not say so. After this time, one that was asked for it counts as lacking it. */
export const BODIES_ANSWER_MS = 20_000;

/** How long the store keeps records after the end of a log, which an owner may correct. */
export const HIDDEN_RECORDS_KEPT_MS = 30 * 24 * 3600 * 1000;
/** Changes of chains and arriving records are collected for this long before a device looks at what follows from a removal. */
export const FOLLOW_UP_DELAY_MS = 1_000;
/** How long a device waits for records of a removed one that others are known to have, before it ends the logs without them. */
export const LOG_END_WAIT_MS = 24 * 3600 * 1000;
/** How long a device waits before it grants the keys of whispers to new devices: at first, and at most. */
export const GRANT_DELAY_MS = 2_000;
export const GRANT_DELAY_MAX_MS = 3_600_000;
/** In a pool of up to this many members, a device reads all their chains each time it comes online. */
export const MEMBERS_READ_MAX = 50;

/** Links of all chains in one exported pool, which are read before its records. */
export const IMPORTED_LINK_BYTES_MAX = 128 * 1024 * 1024;

/** Newest entries of a pool that are read before the pool is shown. The others in its view are read afterwards. */
export const INITIAL_RECORDS = 500;
/** Reads for them. Each finds at least the next older entry, also if every entry has another author. */
export const INITIAL_READS_MAX = 64;
/** Records of one log that are read from the store at once. */
export const RECORDS_PER_READ = 100;
/** The same while a few may be enough. */
export const RECORDS_PER_SHORT_READ = 10;
/** Records of one log that one row summarizes for the search. Rows of another size need another name. */
export const RECORDS_PER_SUMMARY = 100;
/** Entries in a pool's view, and how many older ones `showOlder` adds. Older messages are only in the store. */
export const ENTRIES_SHOWN = 10_000;
/** Entries that one view reports as having arrived behind those. */
export const LATE_ENTRIES_MAX = 10_000;

/** Emoji of one person at one message. */
export const REACTIONS_PER_PERSON_MAX = 10;
/** Different emoji that a message shows. The others are counted. */
export const REACTIONS_SHOWN_MAX = 20;
/** The newest edits of a text that are shown beside the original. */
export const EDITS_KEPT_MAX = 20;
/** A device keeps this many replies, edits, reactions and pins in memory for each person and pool, and ignores more. */
export const NOTES_PER_PERSON_MAX = 200_000;
/** The part of a message that its answers show. */
export const QUOTE_CHARACTERS_MAX = 200;
/** Changes of a person's name for one pool that are shown. */
export const ALIASES_KEPT_MAX = 16;
/** Owners that a pool can require for an important message. */
export const CONFIRMATIONS_MAX = 10;
/** The longest limit on how long messages are kept. */
export const KEPT_DAYS_MAX = 3650;
/** A pool with such a limit looks for older messages this often. */
export const EXPIRY_CHECK_MS = 10 * 60_000;
/** While records are on their way here, that look is put off by this time, and so often. */
export const EXPIRY_PAUSE_MS = 2_000;
export const EXPIRY_PAUSES_MAX = 150;
/** What a person sees within this time goes into one `seen` record. */
export const SEEN_DELAY_MS = 2_000;
/** In larger pools, only important messages are reported as seen. */
export const SEEN_MEMBERS_MAX = 32;

/** News of who has which messages is combined for this time. */
export const DELIVERY_DELAY_MS = 500;
/** Newest entries of a pool among which the person's waiting messages are counted. */
export const DELIVERY_ENTRIES_MAX = 200;
/** How often a device notes for the person's other devices that it is online. */
export const LAST_SEEN_INTERVAL_MS = 5 * 60_000;
/** How long a phone is connected in a pool that is not the active one. */
export const TURN_MS = 8_000;
/** Each pool has one turn in a round. All phones must use the same two numbers, or they do not meet. */
export const TURNS_PER_ROUND = 6;
/** Pools that stay connected after their turn, because records or files have moved within TRAFFIC_PAUSE_MS. */
export const BUSY_POOLS_MAX = 2;
export const TRAFFIC_PAUSE_MS = 3_000;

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
/** Such a file comes by itself even if the files that are awaited would fill the cache. */
export const SMALL_FILE_BYTES_MAX = 20_000_000;
/** The cache is checked this long after it has grown. */
export const CACHE_CHECK_MS = 5_000;
/** A file stays in a full cache for this long after it was requested or read. */
export const CACHE_GRACE_MS = 600_000;
/** The blocks of a file of this size or more, and those of a stream, are sent while it is hashed. */
export const DRAFT_BYTES_MIN = 32 * 1024 * 1024;
/** Blocks that a device takes before the offer has arrived: 4 GiB. */
export const DRAFT_BLOCKS_MAX = 16_384;
/** A draft is announced when it has doubled, or has grown by this many blocks. */
export const DRAFT_STEP_BLOCKS_MAX = 32;
/** A draft that has grown less is announced after this time. */
export const DRAFT_ANNOUNCE_MS = 200;
/** A finished draft is deleted if its offer does not arrive within this time. */
export const DRAFT_WAIT_MS = 60_000;
/** Blocks that are fetched of a file that is here already from another pool. At most 8. */
export const SAMPLE_BLOCKS = 4;
/** The blocks of a file with at least this many are looked for in the files that are here. */
export const REUSE_BLOCKS_MIN = 8;
/** Blocks among which they are looked for: 64 GiB of files, which take about 25 MB of memory. */
export const REUSE_INDEX_BLOCKS_MAX = 262_144;
/** That memory is freed after this time without a search. */
export const REUSE_INDEX_KEPT_MS = 60_000;
export const REUSE_PARALLEL_BLOCKS = 4;
/** A draft is stopped once one in this many of its blocks is here already. */
export const DRAFT_BLOCKS_PER_KNOWN_MIN = 16;
/** Requests of one device for leaves that are answered at once; more are refused. */
export const LEAF_REQUESTS_SERVED_MAX = 16;
/** A block that could not be read from the disk is offered again after this time. */
export const UNREADABLE_PAUSE_MS = 5_000;
/** A read of an incomplete file fails if no block arrives for this long. */
export const READ_WAIT_MS = 30_000;
/** Valid links of one device for people without an account. */
export const FILE_LINKS_MAX = 100;
/** The longest time for which such a link is valid: 30 days. */
export const FILE_LINK_LIFE_MAX_MS = 30 * 86_400_000;
/** Visitors whom a device serves at the same time. */
export const VISITS_MAX = 8;
/** Open reads of one visitor. */
export const VISIT_READS_MAX = 16;
/** A visitor waits this long for the device of a link to answer. */
export const VISIT_ANSWER_MS = 8_000;
/** A device closes the connection of a visitor who asks for nothing for this long. */
export const VISIT_IDLE_MS = 120_000;
/** A visitor is told that the device is silent after this time, while the tries go on. */
export const VISIT_STALL_MS = 3_000;
/** Connections that a visitor tries for one read. */
export const VISIT_TRIES_MAX = 4;
/** Files and folders in a folder. */
export const FOLDER_ENTRIES_MAX = 500_000;
/** The paths of a folder together, with 15 bytes for each. */
export const FOLDER_MANIFEST_BYTES_MAX = 64 * 1024 * 1024;
export const FOLDER_PATH_BYTES_MAX = 4096;
/** In a folder's archive, files from this size on start at a block boundary. Smaller ones do so about once in as many bytes. */
export const FOLDER_ALIGNED_BYTES = 4 * 1024 * 1024;
/** A deeper path is saved with the rest of it as one name. */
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
/** One block is on its way while the next is read. */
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
/** Queued requests of one peer; more are refused. Earlier versions send up to 96 at once. */
export const REQUESTS_SERVED_MAX = 128;
/** Open requests to one device. Earlier versions refuse more. */
export const REQUESTS_PER_PEER_MAX = 64;
export const BULK_BUFFER_HIGH_BYTES = 1024 * 1024;
/** Blocks that are read from the disk before the channel has room for them. */
export const READ_AHEAD_BLOCKS = 4;
/** Invalid blocks of a file after which a source is not asked for it again. */
export const SOURCE_STRIKES_MAX = 3;
export const SOURCE_SILENCE_MS = 10_000;
/** The same while its connection carries other blocks. */
export const BUSY_SOURCE_SILENCE_MS = 60_000;
export const BITFIELD_SAVE_MS = 500;
/** New blocks are announced after this time. Each device on a block's way through a pool adds it. */
export const HAVE_UPDATE_MS = 100;
/** Bytes of a file's block list that are compared per HAVE_UPDATE_MS: enough for a file of 32 GiB. */
export const HAVE_BYTES_PER_UPDATE = 16 * 1024;
export const SPEED_SAMPLE_MS = 500;
export const PICK_SCAN_BLOCKS_MAX = 4096;
/** Blocks that are hashed at once while a file is imported. */
export const HASH_PARALLEL_BLOCKS = 4;

/** An invite to the always-on device of the server is withdrawn if it has not joined by then. */
export const ANCHOR_JOIN_MS = 15_000;
/** Invites that such a device handles at once. It ignores further ones. */
export const ANCHOR_INVITES_PENDING_MAX = 16;
/** It repeats its offer, and an agent checks its disk limit, at least this often. */
export const ALWAYS_ON_CHECK_MS = 60_000;
/** An agent with a disk limit leaves this much of the disk to other programs. */
export const DISK_LEFT_FREE_BYTES = 1_000_000_000;

/** A device gets at most one push of a pool from this one in this time. One that seems online has as long to take a message. */
export const PUSH_PAUSE_MS = 10_000;
/** A push that could not be handed to a node by then is dropped. */
export const PUSH_WAIT_MAX_MS = 10 * 60_000;
/** Changes of a person's wishes within this time go into one `push` record. */
export const PUSH_UPDATE_DELAY_MS = 500;
export const PUSH_RETRY_MS = 30_000;
export const NOTIFY_ANSWER_BYTES_MAX = 4096;

export const VIEW_INTERVAL_MS = 16;
