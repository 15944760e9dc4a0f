// Defines the limits of all sent and stored messages. docs/reference/limits.md is generated from this file, comments
// included.

/** Users and pools are divided into this many slots. The meta group assigns ranges of slots to Raft groups. */
export const SLOTS = 65_536;

export const STATEMENT_BYTES_MAX = 4 * 1024;
/** Limits the certificate that a passkey signs to add a device. */
export const ENROLMENT_BYTES_MAX = 1024;
/** Limits a chain's statement together with its signatures. */
export const ENVELOPE_BYTES_MAX = 8 * 1024;
export const CHAIN_BYTES_MAX = 4 * 1024 * 1024;
/** No entry of a chain can have a higher sequence number. */
export const CHAIN_ENTRIES_MAX = 4096;
/**
 * The last entries and bytes of a chain are reserved for revocations, so that a stolen device can be revoked even if
 * the chain is otherwise full.
 */
export const CHAIN_RESERVED_ENTRIES = 256;
export const CHAIN_RESERVED_BYTES = 512 * 1024;
/** Limits the stored state of one user or pool, which lists at most one device per chain entry. */
export const STATE_ROW_BYTES_MAX = 2 * 1024 * 1024;
/**
 * Limits the entries of the signer's user chain that are sent with one pool command. Further entries are sent ahead of
 * the command, in pieces.
 */
export const EVIDENCE_BYTES_MAX = 64 * 1024;

/** A user can have this many devices, not counting expired or revoked devices. */
export const USER_DEVICES_MAX = 32;
export const USER_PASSKEYS_MAX = 8;
/** A user can be in this many pools and private chats in total. */
export const USER_POOLS_MAX = 500;
/** Limits a user's pools in the Raft entries and settings that releases up to 0.3.0 stored. */
export const EARLY_POOLS_MAX = 64;
export const POOL_MEMBERS_MAX = 500;
export const POOL_INVITES_OPEN_MAX = 500;
/** One invite can admit this many people. */
export const INVITE_USES_MAX = 100;
/** One statement can name the ends of this many device logs. */
export const LOG_ENDS_MAX = 39;
/** Limits the log ends in the statements that releases up to 0.5.0 signed. */
export const EARLY_LOG_ENDS_MAX = 64;
/** A passkey can be registered for this many origins. */
export const CREDENTIAL_ORIGINS_MAX = 8;
/** Limits a passkey's credential id, as WebAuthn itself does. */
export const CREDENTIAL_ID_BYTES_MAX = 1023;
/** Limits a passkey's public key. An RS256 key of 4096 bits takes about 530 bytes. */
export const COSE_KEY_BYTES_MAX = 1024;

/** A device that is not temporary stays signed in this long, unless it extends its sign-in. */
export const DEVICE_LIFE_MAX_MS = 90 * 24 * 3600 * 1000;
/** A device can extend its sign-in this far into the future. */
export const DEVICE_EXTENSION_MAX_MS = 730 * 24 * 3600 * 1000;
export const TEMPORARY_DEVICE_LIFE_MAX_MS = 24 * 3600 * 1000;
/** A passkey's certificate for a new device is valid this long at most. */
export const ENROLMENT_LIFE_MAX_MS = 10 * 60 * 1000;
/** An invite link lasts this long unless its creator chooses otherwise. Below cluster level 4, no invite lasts longer. */
export const INVITE_LIFE_DEFAULT_MS = 7 * 24 * 3600 * 1000;
/** An invite that anybody with its link may use lasts this many days at most. */
export const INVITE_DAYS_MAX = 30;
export const INVITE_LIFE_MAX_MS = INVITE_DAYS_MAX * 24 * 3600 * 1000;
/** An invite that names the people who may use it lasts this long at most. */
export const PERSONAL_INVITE_LIFE_MAX_MS = 365 * 24 * 3600 * 1000;
/** Clients choose expiries this much below the maximum, since their clock may be ahead. */
export const EXPIRY_MARGIN_MS = 60 * 1000;
/** A node tolerates this much difference between its own clock and that of a statement's author. */
export const CLOCK_SKEW_MAX_MS = 10 * 60 * 1000;
/** The proof that authenticates a socket is valid this long at most. */
export const SOCKET_PROOF_LIFE_MAX_MS = 2 * 60 * 1000;
/** A new device's pairing code is valid this long. The pairing itself may take as long again. */
export const PAIRING_LIFE_MS = 2 * 60 * 1000;
/** Limits one message between two devices that are being paired. */
export const PAIRING_BODY_BYTES_MAX = 8 * 1024;
/** A pairing code has this many characters: the first identifies the node, and the others are random. */
export const PAIRING_CODE_CHARS = 8;
/** One user may try this many pairing codes within PAIRING_TRIES_WINDOW_MS. */
export const PAIRING_TRIES_MAX = 5;
export const PAIRING_TRIES_WINDOW_MS = 15 * 60 * 1000;
/** Limits the URL fragment in a new device's QR code, which usually has about 210 characters. */
export const PAIRING_LINK_CHARS_MAX = 512;
/** Limits the URL fragment of an invite link, which usually has about 270 characters. */
export const INVITE_LINK_CHARS_MAX = 512;
export const FIRST_ADMIN_LIFE_MS = 3600 * 1000;
export const ADMIN_ACCOUNTS_PER_PAGE_MAX = 20;
/** The administrators' page shows this many problems at once. */
export const ADMIN_FINDINGS_MAX = 32;
export const ADMIN_FINDING_BYTES_MAX = 600;
export const OPERATOR_CONTACT_BYTES_MAX = 200;
export const PRIVACY_NOTICE_BYTES_MAX = 16 * 1024;
export const ACCOUNT_LABEL_BYTES_MAX = 100;

/**
 * The grace period after a restore, in which clients return lost chain entries and chains accept no new entries, lasts
 * this long at most.
 */
export const GRACE_MAX_MS = 7 * 24 * 3600 * 1000;
/** A client returns this many lost chain entries in one frame. */
export const OFFER_ENTRIES_MAX = 8;
/** Limits the entries of the authors' own chains that are sent with lost chain entries. EVIDENCE_BYTES_MAX limits their size. */
export const OFFER_EVIDENCE_ENTRIES_MAX = 64;
/** After a restore, nodes keep this many returned entries of one chain until a branch is chosen. */
export const BRANCH_ENTRIES_MAX = 512;
/** Limits the returned entries of one chain that have the same signer. */
export const BRANCH_SIGNER_ENTRIES_MAX = 256;
/** Limits the total size of the returned entries of one chain, including the state at the end of each branch. */
export const BRANCH_BYTES_MAX = 8 * 1024 * 1024;

/** Limits a WebSocket frame from a client. A frame from a node may be twice as large. Longer chains are sent in pages. */
export const FRAME_BYTES_MAX = 128 * 1024;
/** Limits the encrypted body of one signaling message. An SDP with its signature has 2 to 4 KiB. */
export const SIGNAL_BODY_BYTES_MAX = 32 * 1024;
/** Limits an encrypted signal between a device and the visitor of a file link. */
export const ANONYMOUS_SESSION_BODY_BYTES_MAX = 8 * 1024;
/** The visitor of a file link can ask for this much data in one request. */
export const ANONYMOUS_SESSION_READ_BYTES_MAX = 1024 * 1024;
export const CHAIN_PAGE_ENTRIES_MAX = 256;
export const CHAIN_PAGE_BYTES_MAX = 96 * 1024;
/** One `chains` request can ask about this many chains. Such a request always fits into FRAME_BYTES_MAX. */
export const CHAINS_PER_REQUEST_MAX = 1500;
/** A device can watch all pools of its user, plus the user's own pool. */
export const WATCHED_POOLS_MAX = USER_POOLS_MAX + 1;
/** One `online` or `onlineChanged` frame lists this many devices at most. Such a frame always fits into FRAME_BYTES_MAX. */
export const ONLINE_DEVICES_PER_FRAME_MAX = 1200;

export const SDP_BYTES_MAX = 16 * 1024;

/** Limits a frame on the control channel between two devices. */
export const CHANNEL_FRAME_BYTES_MAX = 64 * 1024;
/** A `links` frame can list this many connected devices. */
export const LINKS_MAX = 256;
/** A signal that devices forward may cross this many connections. */
export const SIGNAL_HOPS_MAX = 12;
/** A `locate` frame can ask for this many files. */
export const LOCATED_FILES_MAX = 32;
/** A `locate` frame can name this many relaying devices. */
export const LOCATE_RELAYS_MAX = 3;
/**
 * Limits the plaintext in one piece of a circuit, which is a connection through another device. A block frame fits into
 * one piece.
 */
export const CIRCUIT_PIECE_BYTES_MAX = 61 * 1024;
/** A device can send this much on a circuit's control lane before it needs new credit from the relaying device. */
export const CIRCUIT_CONTROL_WINDOW_BYTES = 128 * 1024;
/** A device can send this much on a circuit's bulk lane before it needs new credit from the relaying device. */
export const CIRCUIT_BULK_WINDOW_BYTES = 1024 * 1024;
/** Limits what a device announces to a pool about one topic, such as its broadcast. */
export const ANNOUNCEMENT_BYTES_MAX = 4 * 1024;
/** An announcement stays valid this long at most unless it is repeated. */
export const ANNOUNCEMENT_LIFE_MAX_MS = 5 * 60_000;
/** Limits the body of a `live` frame. */
export const LIVE_FRAME_BYTES_MAX = 60 * 1024;
/** The code with which a member hands a text or file to a page nearby has this many digits. */
export const HAND_OVER_CODE_DIGITS = 6;
/** Limits a text that a member hands to a page nearby. */
export const HANDED_TEXT_BYTES_MAX = 7_000;
/** A call can have this many devices. Each device sends a copy of its media to every other device. */
export const CALL_DEVICES_MAX = 6;
/** The conversation shows a call's duration up to this many seconds. */
export const CALL_SECONDS_MAX = 7 * 24 * 3600;
/** One device forwards a broadcast to this many devices at most. */
export const BROADCAST_COPIES_MAX = 3;
/** Limits one encoded video frame or audio chunk of a broadcast. */
export const BROADCAST_CHUNK_BYTES_MAX = 1024 * 1024;
/** Limits the media data in one packet of a broadcast. A larger packet would look like silence on a slow connection. */
export const BROADCAST_PACKET_BYTES_MAX = 16 * 1024;
/** The source of a broadcast names up to this many devices that can serve another listener. */
export const BROADCAST_PLACES_MAX = 8;
/** Limits the title of a broadcast. */
export const BROADCAST_TITLE_BYTES_MAX = 400;
/** Limits one stored change of a whiteboard. A larger change is split. */
export const BOARD_UPDATE_BYTES_MAX = 47 * 1024;
/** Limits the preview of an unfinished whiteboard change that a device shows to others. */
export const BOARD_PREVIEW_BYTES_MAX = 24 * 1024;
/** A whiteboard extends this far from its centre to each edge, in pixels at 100 %. */
export const BOARD_DISTANCE_MAX = 1_000_000;
/** A `vector` frame can list this many device logs of one pool. */
export const VECTOR_ENTRIES_MAX = 1000;
/** Limits a record's header, which usually has about 300 bytes. */
export const RECORD_HEADER_BYTES_MAX = 512;
/** Limits a record's body, such as a text, a file offer or a profile. */
export const RECORD_BODY_BYTES_MAX = 48 * 1024;
export const RECORDS_PER_FRAME_MAX = 64;
export const MESSAGE_TEXT_BYTES_MAX = 32 * 1024;
export const DISPLAY_NAME_BYTES_MAX = 64;
export const POOL_NAME_BYTES_MAX = 96;
/** Limits the name of a record's kind in a device's second log. */
export const RECORD_KIND_BYTES_MAX = 32;
/** Limits a full name, which a device's first log stores only in shortened form. */
export const FULL_NAME_BYTES_MAX = 1024;
export const REACTION_BYTES_MAX = 64;
/** One `seen` record can name this many logs. */
export const SEEN_LOGS_MAX = 256;
/** A device can list this many abilities of its program. */
export const ABILITIES_MAX = 64;
/** Limits the version of a device's program, and the name of each ability. */
export const PROGRAM_WORD_BYTES_MAX = 32;
export const SETTING_KEY_BYTES_MAX = 32;
export const SETTING_VALUE_BYTES_MAX = 4096;
/** Limits a person's picture, which is a JPEG. */
export const PICTURE_BYTES_MAX = 16 * 1024;
/** Limits the thumbnail that is sent with the offer of a photo or video. */
export const PREVIEW_IMAGE_BYTES_MAX = 10 * 1024;
/** The waveform of a voice message has this many bars at most. */
export const WAVEFORM_BARS_MAX = 64;
/** One album can have this many photos and videos. */
export const ALBUM_FILES_MAX = 100;
export const MOVED_RECORDS_MAX = 1024;
export const CLOSED_LOGS_MAX = 128;
/** One ruling on unconfirmed records can name this many logs. */
export const RULING_LOGS_MAX = 256;
/** A record that is dated further than this ahead of the local clock is shown at the time when it arrives. */
export const RECORD_FUTURE_MAX_MS = 10 * 60 * 1000;
/** Limits the counter of a record's hybrid logical clock. */
export const LOGICAL_COUNTER_MAX = 65_535;
/** Devices report the delivery of messages for up to this many recipients. Larger pools have no delivery status. */
export const DELIVERY_RECIPIENTS_MAX = 100;
/** One `delivered` frame can list this many logs. */
export const DELIVERY_LOGS_PER_FRAME_MAX = 32;

/**
 * A person's devices share values in up to this many named sections. The read markers of each current or former pool
 * take one section.
 */
export const SHARED_SECTIONS_MAX = 1200;
export const SHARED_SECTION_NAME_BYTES_MAX = 32;
/** One section keeps this many shared values. Above this limit, the values with the lowest versions are dropped. */
export const SHARED_SECTION_VALUES_MAX = 1000;
/**
 * Limits the total size of the keys and values in one section. Above this limit, the values with the lowest versions
 * are dropped.
 */
export const SHARED_SECTION_BYTES_MAX = 256 * 1024;
export const SHARED_KEY_BYTES_MAX = 160;
export const SHARED_VALUE_BYTES_MAX = 48 * 1024;
/**
 * A shared value whose version is further than this ahead of the clock is refused, so that a higher version is always
 * possible.
 */
export const SHARED_VERSION_AHEAD_MAX_MS = 100 * 365 * 24 * 3600 * 1000;

/** Calls ring in pools of up to this many members. */
export const NOTIFY_ALL_MEMBERS_MAX = 8;
/** Limits a request to /notify. */
export const NOTIFY_REQUEST_BYTES_MAX = 160 * 1024;
export const PUSHES_PER_REQUEST_MAX = 32;
/** A node delays a push this long at most, during which the sender may replace or cancel the push. */
export const PUSH_HOLD_MAX_MS = 30_000;
/** A node keeps a push that waits for somebody to join this long at most. */
export const JOIN_HOLD_MAX_MS = 30 * 24 * 3600 * 1000;
/** The payload of every push, which the browser decrypts, is padded to this length. */
export const PUSH_PAYLOAD_BYTES = 2048;
/** A push contains this much of the beginning of a message. */
export const PUSH_TEXT_BYTES_MAX = 512;
/** One push carries this many records at most. No more would fit. */
export const PUSH_RECORDS_MAX = 8;
/** Limits the URL at which a push service accepts messages for one browser. */
export const PUSH_ENDPOINT_BYTES_MAX = 1024;
/** Limits one encrypted field of a `push` record, which only nodes can decrypt. */
export const PUSH_ENCRYPTED_BYTES_MAX = 1280;
/** The nodes drop the pushes of up to this many people whom a member has muted or blocked in one pool. */
export const PUSH_IGNORED_MAX = 64;

/**
 * A ticket for the mailbox lasts this long. A removed device can reach the pool's namespace in the mailbox until its
 * ticket expires, but can decrypt nothing new.
 */
export const MAILBOX_TICKET_LIFE_MS = 10 * 60 * 1000;
export const MAILBOX_TICKET_BYTES_MAX = 320;
/** Limits the tickets in one frame, and the namespaces in one `wait` request unless one ticket covers a list of namespaces. */
export const MAILBOX_TICKETS_MAX = 65;
/** The mailbox keeps an item this long at most. */
export const MAILBOX_ITEM_LIFE_MAX_MS = 30 * 24 * 3600 * 1000;
/**
 * The mailbox keeps wrapped keys this long at most. A key is used to encrypt for 30 days, so its wrapped copies outlive
 * the last item that it encrypted.
 */
export const MAILBOX_KEY_LIFE_MAX_MS = 61 * 24 * 3600 * 1000;
/** Limits one item in the mailbox. An encrypted block with its proof fits. */
export const MAILBOX_ITEM_BYTES_MAX = 320 * 1024;
/** One item in the mailbox can cover this many positions of its stream. */
export const MAILBOX_ITEM_SPAN_MAX = 256;
export const MAILBOX_ITEMS_PER_PUT_MAX = 256;
/** Limits the total size of the items in one `put` request. The whole request may be 128 KiB longer. */
export const MAILBOX_PUT_BYTES_MAX = 2 * 1024 * 1024;
/** Limits the total size of the items in one answer to `read`. */
export const MAILBOX_READ_BYTES_MAX = 4 * 1024 * 1024;
/** Limits every answer of the mailbox. */
export const MAILBOX_ANSWER_BYTES_MAX = 8 * 1024 * 1024;
/** Limits the name of a stream in the mailbox. */
export const MAILBOX_NAME_BYTES_MAX = 160;
/**
 * One pool can have this many streams in the mailbox. Above this limit the mailbox evicts streams, as it does when a
 * quota is full.
 */
export const MAILBOX_STREAMS_MAX = 16_384;
/** The mailbox lists this many ranges of one stream at most. If the stream has more, the mailbox lists the last ranges. */
export const MAILBOX_RANGES_MAX = 256;
/** One `read` or `drop` request can name this many slices of streams. */
export const MAILBOX_SLICES_MAX = 256;
/** The mailbox keeps a `wait` request open this long at most. Proxies end idle requests after 30 seconds or more. */
export const MAILBOX_WAIT_MAX_MS = 25_000;
/** A deletion in a pool backup can be undone for this long. */
export const BACKUP_UNDO_MS = 7 * 24 * 3600 * 1000;
/** One `people` request can ask about this many users. */
export const BACKUP_PEOPLE_MAX = 500;
/** The answer to `people` comes from this many of each user's newest `person` streams. */
export const BACKUP_PERSON_STREAMS_MAX = 4;
/** Limits one item in the answer to `people`. */
export const BACKUP_PERSON_BYTES_MAX = 1024;
/** The backup of one pool can have this many files. No listing of a backup has more streams. */
export const BACKUP_STREAMS_MAX = 250_000;
/** The backup of one pool can have this many items. That many file blocks make a terabyte. */
export const BACKUP_ITEMS_MAX = 4_000_000;
/** A page of a backup's listing gets no further stream once it has this many ranges. A deleted stream counts as one range. */
export const BACKUP_PAGE_RANGES = 4096;

/** Files are hashed and transferred in blocks of this size. The last block may be shorter. */
export const BLOCK_BYTES = 256 * 1024;
/** One frame carries this many block hashes at most. The number is a power of two, so that the hashes form a subtree. */
export const LEAVES_PER_FRAME_MAX = 1024;
/** Limits the size of a file. The largest file has 2^22 blocks and a bitfield of 512 KiB. */
export const FILE_BYTES_MAX = 2 ** 40;
export const FILE_NAME_BYTES_MAX = 255;
export const MEDIA_TYPE_BYTES_MAX = 127;
/** One bundle carries this many batches of a shared folder's changes at most. */
export const BUNDLE_BATCHES_MAX = 1024;
/** One bundle of a shared folder can be addressed to this many computers. */
export const BUNDLE_RECIPIENTS_MAX = 256;
/** Limits the payload of one block frame. A block takes five frames, and each frame stays below 64 KiB with its header. */
export const BLOCK_FRAME_PAYLOAD_BYTES = 60 * 1024;

/** An app pass is valid this long at most. */
export const APP_PASS_LIFE_MAX_MS = 30 * 24 * 3600 * 1000;
/** One device can have this many app passes that it has ended and that have not expired yet. */
export const APP_PASSES_ENDED_MAX = 256;
/** One room of an app can have this many peers, including oneself. */
export const ROOM_PEERS_MAX = 16;
/** Limits one message between the peers of an app's room. */
export const ROOM_MESSAGE_BYTES_MAX = 16 * 1024 * 1024;
