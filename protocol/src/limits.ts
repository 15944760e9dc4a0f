// Limits of all sent and stored messages. docs/reference/limits.md is generated from this file, comments included.

/** Number of slots that users and pools are divided into. The meta group assigns ranges of slots to Raft groups. */
export const SLOTS = 65_536;

export const STATEMENT_BYTES_MAX = 4 * 1024;
/** A certificate that a passkey signs. */
export const ENROLMENT_BYTES_MAX = 1024;
/** A statement with its signatures. */
export const ENVELOPE_BYTES_MAX = 8 * 1024;
export const CHAIN_BYTES_MAX = 4 * 1024 * 1024;
/** Highest sequence number in a chain. */
export const CHAIN_ENTRIES_MAX = 4096;
/**
 * The last links and bytes of a chain are reserved for links that take rights away, so that a full chain cannot keep
 * a thief's device in.
 */
export const CHAIN_RESERVED_ENTRIES = 256;
export const CHAIN_RESERVED_BYTES = 512 * 1024;
/** The stored state of one user or pool, which has at most one device entry per link. */
export const STATE_ROW_BYTES_MAX = 2 * 1024 * 1024;
/** Links of the signer's user chain that are sent with one pool command. More go ahead in pieces. */
export const EVIDENCE_BYTES_MAX = 64 * 1024;

/** Devices of a user; those that have expired or were shut out do not count. */
export const USER_DEVICES_MAX = 32;
export const USER_PASSKEYS_MAX = 8;
/** Pools and private chats of a user. */
export const USER_POOLS_MAX = 500;
/** The same in the log entries and settings that releases up to 0.3.0 stored. */
export const EARLY_POOLS_MAX = 64;
export const POOL_MEMBERS_MAX = 500;
export const POOL_INVITES_OPEN_MAX = 500;
/** People whom one invite admits. */
export const INVITE_USES_MAX = 100;
/** Device logs whose end one statement names. */
export const LOG_ENDS_MAX = 39;
/** The same in the statements that releases up to 0.5.0 signed. */
export const EARLY_LOG_ENDS_MAX = 64;
/** Origins at which a passkey may be used. */
export const CREDENTIAL_ORIGINS_MAX = 8;
/** A passkey's credential id (WebAuthn's own limit). */
export const CREDENTIAL_ID_BYTES_MAX = 1023;
/** A passkey's public key. One of RS256 with 4096 bits is about 530 bytes. */
export const COSE_KEY_BYTES_MAX = 1024;

/** How long a device that is not temporary stays signed in, unless it extends its sign-in. */
export const DEVICE_LIFE_MAX_MS = 90 * 24 * 3600 * 1000;
/** How far ahead a device can extend its sign-in. */
export const DEVICE_EXTENSION_MAX_MS = 730 * 24 * 3600 * 1000;
export const TEMPORARY_DEVICE_LIFE_MAX_MS = 24 * 3600 * 1000;
/** A passkey's certificate for a new device. */
export const ENROLMENT_LIFE_MAX_MS = 10 * 60 * 1000;
/** How long an invite link lasts unless its maker chooses otherwise. Below level 4, no invite lasts longer. */
export const INVITE_LIFE_DEFAULT_MS = 7 * 24 * 3600 * 1000;
/** How long an invite can last that anybody with its link may use. */
export const INVITE_DAYS_MAX = 30;
export const INVITE_LIFE_MAX_MS = INVITE_DAYS_MAX * 24 * 3600 * 1000;
/** An invite that names the people who may use it. */
export const PERSONAL_INVITE_LIFE_MAX_MS = 365 * 24 * 3600 * 1000;
/** Clients choose expiries this much below the maximum, since their clock may be ahead. */
export const EXPIRY_MARGIN_MS = 60 * 1000;
/** Tolerated difference between an author's clock and a node's. */
export const CLOCK_SKEW_MAX_MS = 10 * 60 * 1000;
/** The proof that authenticates a socket. */
export const SOCKET_PROOF_LIFE_MAX_MS = 2 * 60 * 1000;
/** A new device's pairing code. The pairing itself may take as long again. */
export const PAIRING_LIFE_MS = 2 * 60 * 1000;
/** One message between two devices that are being paired. */
export const PAIRING_BODY_BYTES_MAX = 8 * 1024;
/** Characters of a pairing code: the first identifies the node, the others are random. */
export const PAIRING_CODE_CHARS = 8;
/** Pairing codes that one user may try within PAIRING_TRIES_WINDOW_MS. */
export const PAIRING_TRIES_MAX = 5;
export const PAIRING_TRIES_WINDOW_MS = 15 * 60 * 1000;
/** URL fragment of a new device's link, which has about 210 characters. */
export const PAIRING_LINK_CHARS_MAX = 512;
/** URL fragment of an invite link, which has about 270 characters. */
export const INVITE_LINK_CHARS_MAX = 512;
export const FIRST_ADMIN_LIFE_MS = 3600 * 1000;
export const ADMIN_ACCOUNTS_PER_PAGE_MAX = 20;
/** Problems that the administrators' page shows at once. */
export const ADMIN_FINDINGS_MAX = 32;
export const ADMIN_FINDING_BYTES_MAX = 600;
export const OPERATOR_CONTACT_BYTES_MAX = 200;
export const PRIVACY_NOTICE_BYTES_MAX = 16 * 1024;
export const ACCOUNT_LABEL_BYTES_MAX = 100;

/** How long, after a restore, clients may return lost links while chains accept no new ones. */
export const GRACE_MAX_MS = 7 * 24 * 3600 * 1000;
/** Lost links that a client returns in one frame. */
export const OFFER_ENTRIES_MAX = 8;
/** Links of the authors' own chains that are sent with lost links. EVIDENCE_BYTES_MAX limits their size. */
export const OFFER_EVIDENCE_ENTRIES_MAX = 64;
/** Returned links of one chain that are kept until one of its branches is chosen. */
export const BRANCH_ENTRIES_MAX = 512;
/** Returned links of one chain with the same signer. */
export const BRANCH_SIGNER_ENTRIES_MAX = 256;
/** Total size of the returned links of one chain, with the state at the end of each branch. */
export const BRANCH_BYTES_MAX = 8 * 1024 * 1024;

/** A WebSocket frame from a client. A frame from a node may be twice as large. Longer chains are sent in pages. */
export const FRAME_BYTES_MAX = 128 * 1024;
/** The encrypted body of one signaling message. An SDP with its signature has 2 to 4 KiB. */
export const SIGNAL_BODY_BYTES_MAX = 32 * 1024;
/** A sealed signal between a device and somebody who has a link to one of its files. */
export const ANONYMOUS_SESSION_BODY_BYTES_MAX = 8 * 1024;
/** What the visitor of a link to a file asks for at once. */
export const ANONYMOUS_SESSION_READ_BYTES_MAX = 1024 * 1024;
export const CHAIN_PAGE_ENTRIES_MAX = 256;
export const CHAIN_PAGE_BYTES_MAX = 96 * 1024;
/** Chains that one `chains` request asks about. They always fit into FRAME_BYTES_MAX. */
export const CHAINS_PER_REQUEST_MAX = 1500;
/** All pools of a user, and the user's own pool. */
export const WATCHED_POOLS_MAX = USER_POOLS_MAX + 1;
/** Devices in one `online` or `onlineChanged` frame. They always fit into FRAME_BYTES_MAX. */
export const ONLINE_DEVICES_PER_FRAME_MAX = 1200;

export const SDP_BYTES_MAX = 16 * 1024;

/** A frame on the control channel between two devices. */
export const CHANNEL_FRAME_BYTES_MAX = 64 * 1024;
/** Devices that a `links` frame can list. */
export const LINKS_MAX = 256;
/** Connections that a signal may cross on its way through devices. */
export const SIGNAL_HOPS_MAX = 12;
/** Files that a `locate` frame asks for. */
export const LOCATED_FILES_MAX = 32;
/** Relays that a `locate` frame names. */
export const LOCATE_RELAYS_MAX = 3;
/** Plain bytes in one piece of a circuit. A block frame fits. */
export const CIRCUIT_PIECE_BYTES_MAX = 61 * 1024;
/** Bytes of a circuit's control lane for which the relay has given no credit yet. */
export const CIRCUIT_CONTROL_WINDOW_BYTES = 128 * 1024;
/** The same for its bulk lane. */
export const CIRCUIT_BULK_WINDOW_BYTES = 1024 * 1024;
/** What a device announces to a pool about one topic, such as its broadcast. */
export const ANNOUNCEMENT_BYTES_MAX = 4 * 1024;
/** The longest time for which an announcement counts without being repeated. */
export const ANNOUNCEMENT_LIFE_MAX_MS = 5 * 60_000;
/** The body of a `live` frame. */
export const LIVE_FRAME_BYTES_MAX = 60 * 1024;
/** The digits of the code with which a page takes something over from a member nearby. */
export const HAND_OVER_CODE_DIGITS = 6;
/** A text that is handed over with such a code. */
export const HANDED_TEXT_BYTES_MAX = 7_000;
/** Devices in a call. Each sends a copy to every other one. */
export const CALL_DEVICES_MAX = 6;
/** The duration that the line of a call shows at most. */
export const CALL_SECONDS_MAX = 7 * 24 * 3600;
/** Devices to which one device sends a broadcast. */
export const BROADCAST_COPIES_MAX = 3;
/** One encoded picture or piece of sound in a broadcast. */
export const BROADCAST_CHUNK_BYTES_MAX = 1024 * 1024;
/** Bytes of chunks in one packet. A larger one would look like silence on a slow link. */
export const BROADCAST_PACKET_BYTES_MAX = 16 * 1024;
/** Devices with a free place that a broadcast's source names. */
export const BROADCAST_PLACES_MAX = 8;
/** The title of a broadcast. */
export const BROADCAST_TITLE_BYTES_MAX = 400;
/** One stored change of a whiteboard. A larger change is split. */
export const BOARD_UPDATE_BYTES_MAX = 47 * 1024;
/** What a device shows to others of a change that is not finished. */
export const BOARD_PREVIEW_BYTES_MAX = 24 * 1024;
/** The distance from the middle of a whiteboard to its edges, in pixels at 100 %. */
export const BOARD_DISTANCE_MAX = 1_000_000;
/** Device logs of one pool that a vector frame can list. */
export const VECTOR_ENTRIES_MAX = 1000;
/** A record's header, which is about 300 bytes. */
export const RECORD_HEADER_BYTES_MAX = 512;
/** A record's body: text, a file offer, a profile. */
export const RECORD_BODY_BYTES_MAX = 48 * 1024;
export const RECORDS_PER_FRAME_MAX = 64;
export const MESSAGE_TEXT_BYTES_MAX = 32 * 1024;
export const DISPLAY_NAME_BYTES_MAX = 64;
export const POOL_NAME_BYTES_MAX = 96;
/** The name of a record's kind, in a device's second log. */
export const RECORD_KIND_BYTES_MAX = 32;
/** A name that the first log has shortened. */
export const FULL_NAME_BYTES_MAX = 1024;
export const REACTION_BYTES_MAX = 64;
/** Logs that one `seen` record names. */
export const SEEN_LOGS_MAX = 256;
/** The abilities that a device names. */
export const ABILITIES_MAX = 64;
/** The version of a device's program, and the name of each ability. */
export const PROGRAM_WORD_BYTES_MAX = 32;
export const SETTING_KEY_BYTES_MAX = 32;
export const SETTING_VALUE_BYTES_MAX = 4096;
/** A person's picture, as JPEG. */
export const PICTURE_BYTES_MAX = 16 * 1024;
/** The small image that travels with the offer of a photo or video. */
export const PREVIEW_IMAGE_BYTES_MAX = 10 * 1024;
/** The bars that show the loudness of a voice message. */
export const WAVEFORM_BARS_MAX = 64;
/** Photos and videos in one album. */
export const ALBUM_FILES_MAX = 100;
export const MOVED_RECORDS_MAX = 1024;
export const CLOSED_LOGS_MAX = 128;
/** The logs that are named in one ruling on unconfirmed records. */
export const RULING_LOGS_MAX = 256;
/** A record that is further ahead of the local clock is shown when it arrives. */
export const RECORD_FUTURE_MAX_MS = 10 * 60 * 1000;
/** The counter of a record's hybrid logical clock. */
export const LOGICAL_COUNTER_MAX = 65_535;
/** Recipients for which devices pass on how much of a log they have. In larger pools nobody is told. */
export const DELIVERY_RECIPIENTS_MAX = 100;
/** Logs in one `delivered` frame. */
export const DELIVERY_LOGS_PER_FRAME_MAX = 32;

/** A person's devices share values in named sections. The read marks of each pool, also of a former one, take one section. */
export const SHARED_SECTIONS_MAX = 1200;
export const SHARED_SECTION_NAME_BYTES_MAX = 32;
/** Values in one section. Above this, those with the lowest versions are dropped. */
export const SHARED_SECTION_VALUES_MAX = 1000;
/** Keys and values of one section together. Above this, those with the lowest versions are dropped. */
export const SHARED_SECTION_BYTES_MAX = 256 * 1024;
export const SHARED_KEY_BYTES_MAX = 160;
export const SHARED_VALUE_BYTES_MAX = 48 * 1024;
/** A version that is further ahead of the clock is refused, so that a higher one is always possible. */
export const SHARED_VERSION_AHEAD_MAX_MS = 100 * 365 * 24 * 3600 * 1000;

/** Calls ring in pools of up to this size. */
export const NOTIFY_ALL_MEMBERS_MAX = 8;
/** A request to /notify. */
export const NOTIFY_REQUEST_BYTES_MAX = 160 * 1024;
export const PUSHES_PER_REQUEST_MAX = 32;
/** How long a node holds a push, which its sender may replace or cancel meanwhile. */
export const PUSH_HOLD_MAX_MS = 30_000;
/** How long a node holds a push that waits for somebody to join. */
export const JOIN_HOLD_MAX_MS = 30 * 24 * 3600 * 1000;
/** What a browser decrypts. Every push is padded to this length. */
export const PUSH_PAYLOAD_BYTES = 2048;
/** The beginning of a message in a push. */
export const PUSH_TEXT_BYTES_MAX = 512;
/** Records in one push. No more would fit. */
export const PUSH_RECORDS_MAX = 8;
/** The URL at which a push service takes messages for one browser. */
export const PUSH_ENDPOINT_BYTES_MAX = 1024;
/** One sealed part of a `push` record, which only nodes can open. */
export const PUSH_ENCRYPTED_BYTES_MAX = 1280;
/** Muted and blocked people in one pool whose pushes the nodes drop. */
export const PUSH_IGNORED_MAX = 64;

/** How long a ticket for the mailbox lasts. A removed device can reach its box until then, but opens nothing new. */
export const MAILBOX_TICKET_LIFE_MS = 10 * 60 * 1000;
export const MAILBOX_TICKET_BYTES_MAX = 320;
/** Tickets in one frame, and boxes in one `wait`, unless one ticket stands for a list of boxes. */
export const MAILBOX_TICKETS_MAX = 65;
/** How long the mailbox keeps an item. */
export const MAILBOX_ITEM_LIFE_MAX_MS = 30 * 24 * 3600 * 1000;
/** How long the mailbox keeps grants. A key seals for 30 days, so its grants outlive its last item. */
export const MAILBOX_KEY_LIFE_MAX_MS = 61 * 24 * 3600 * 1000;
/** One item in the mailbox. A sealed block with its proof fits. */
export const MAILBOX_ITEM_BYTES_MAX = 320 * 1024;
/** The positions in a stream that one item covers. */
export const MAILBOX_ITEM_SPAN_MAX = 256;
export const MAILBOX_ITEMS_PER_PUT_MAX = 256;
/** The items of one `put` together. The request may be 128 KiB longer. */
export const MAILBOX_PUT_BYTES_MAX = 2 * 1024 * 1024;
/** The items of one answer to `read` together. */
export const MAILBOX_READ_BYTES_MAX = 4 * 1024 * 1024;
/** Any answer of the mailbox. */
export const MAILBOX_ANSWER_BYTES_MAX = 8 * 1024 * 1024;
/** The name of a stream in the mailbox. */
export const MAILBOX_NAME_BYTES_MAX = 160;
/** Streams in one box. Above this the mailbox evicts, as for a full quota. */
export const MAILBOX_STREAMS_MAX = 16_384;
/** Ranges that the mailbox lists for one stream. It lists the last ones. */
export const MAILBOX_RANGES_MAX = 256;
/** Parts in one `read` or `drop`. */
export const MAILBOX_SLICES_MAX = 256;
/** How long the mailbox holds a `wait`. Proxies end idle requests after 30 seconds or more. */
export const MAILBOX_WAIT_MAX_MS = 25_000;
/** How long a deletion in a backup can be undone. */
export const BACKUP_UNDO_MS = 7 * 24 * 3600 * 1000;
/** Users in one request `people`. */
export const BACKUP_PEOPLE_MAX = 500;
/** The newest `person` streams of a user from which `people` answers. */
export const BACKUP_PERSON_STREAMS_MAX = 4;
/** An item that `people` gives out. */
export const BACKUP_PERSON_BYTES_MAX = 1024;
/** The files in the backup of one pool. No listing of a backup has more streams. */
export const BACKUP_STREAMS_MAX = 250_000;
/** The items in the backup of one pool. As blocks of files, they are a terabyte. */
export const BACKUP_ITEMS_MAX = 4_000_000;
/** A page of a backup's listing takes no further stream once it has this many ranges. A stream that has gone counts as one. */
export const BACKUP_PAGE_RANGES = 4096;

/** Files are hashed and transferred in blocks of this size. The last block may be shorter. */
export const BLOCK_BYTES = 256 * 1024;
/** Hashes of blocks in one frame. A power of two, so that they form a subtree. */
export const LEAVES_PER_FRAME_MAX = 1024;
/** A file. The largest one has 4 Mi blocks and a bitfield of 512 KiB. */
export const FILE_BYTES_MAX = 2 ** 40;
export const FILE_NAME_BYTES_MAX = 255;
export const MEDIA_TYPE_BYTES_MAX = 127;
/** The batches of a shared folder that one parcel carries. */
export const BUNDLE_BATCHES_MAX = 1024;
/** The computers to which one parcel is addressed. */
export const BUNDLE_RECIPIENTS_MAX = 256;
/** Payload of one block frame. Five frames hold a block, and each stays below 64 KiB with its header. */
export const BLOCK_FRAME_PAYLOAD_BYTES = 60 * 1024;

/** The life of an app pass. */
export const APP_PASS_LIFE_MAX_MS = 30 * 24 * 3600 * 1000;
/** The app passes that one device has ended and that have not expired yet. */
export const APP_PASSES_ENDED_MAX = 256;
/** The peers in one room of an app, including oneself. */
export const ROOM_PEERS_MAX = 16;
/** One message between the peers of a room. */
export const ROOM_MESSAGE_BYTES_MAX = 16 * 1024 * 1024;
