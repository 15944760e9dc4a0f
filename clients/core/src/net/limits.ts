// Defines the limits of the network layer. Each name ends with its unit.

export const REQUEST_TIMEOUT_MS = 8_000;
/** An idempotent request is tried at most this many times, on different nodes. */
export const REQUEST_TRIES_MAX = 3;
export const REQUESTS_PENDING_MAX = 256;
/** A WebRTC signaling message counts as forwarded if the node has not refused it within this time. */
export const SIGNAL_REFUSAL_MS = 2_000;
/** If the node sent nothing at all within SIGNAL_REFUSAL_MS, it must answer a ping within this time. */
export const SIGNAL_SILENCE_MS = 4_000;
export const SIGNALS_PENDING_MAX = 2_048;
/** A socket is closed if no hello arrives within this time. */
export const HELLO_TIMEOUT_MS = 5_000;
/**
 * This longer timeout replaces HELLO_TIMEOUT_MS after several failed attempts. A browser starts each socket at the host
 * name's first address. If that machine is dead, the browser tries the next address only after a router has reported
 * the failure, which takes seconds.
 */
export const SLOW_HELLO_TIMEOUT_MS = 15_000;
/**
 * This timeout is long because, when thousands of devices reconnect at once, a node queues their `auth` requests, and a
 * retry would start at the back of the queue. A dead node is detected by heartbeats instead.
 */
export const AUTH_TIMEOUT_MS = 50_000;
/** After the machine of its node has failed, an idle device is unreachable for HEARTBEAT_MS plus HEARTBEAT_SILENCE_MS. */
export const HEARTBEAT_MS = 5_000;
export const HEARTBEAT_SILENCE_MS = 5_000;
/**
 * This interval replaces HEARTBEAT_MS for a page in which the person has done nothing for RESTING_AFTER_MS. Nodes send
 * their own pings every 15 seconds, which keeps proxies from closing the socket, but a page does not see those pings.
 */
export const RESTING_HEARTBEAT_MS = 25_000;
export const RESTING_AFTER_MS = 60_000;
/** This timeout replaces HEARTBEAT_SILENCE_MS after a network change, when the old socket is probably dead. */
export const NETWORK_CHANGE_SILENCE_MS = 2_000;
export const RECONNECT_FIRST_MS = 120;
export const RECONNECT_MAX_MS = 8_000;
/**
 * This is the longest pause between reconnects while the servers do not know this device. Only restoring the servers
 * from a backup could change their answer.
 */
export const UNKNOWN_DEVICE_RECONNECT_MAX_MS = 10 * 60_000;
/**
 * This is the longest pause between reconnects if the servers have lost this device's registration, as after a restore.
 * It is short, because the operator may let the device back in at any moment.
 */
export const FORGOTTEN_DEVICE_RECONNECT_MAX_MS = 60_000;
/** The view reports for this long that a node is running again. */
export const NODE_BACK_SHOWN_MS = 10_000;
/** A node counts as stopped for this long after its socket broke, whatever the other nodes report. */
export const NODE_SUSPECT_MS = 4_000;

/** Up to this many online devices form a full mesh; more form a skip graph (mesh/neighbours.ts). */
export const FULL_MESH_DEVICES_MAX = 8;
/** Limits this device's connections in all pools together. */
export const CONNECTIONS_MAX = 64;
/** An always-on device has a higher connection limit, because everybody in all its pools wants to reach it. */
export const ALWAYS_ON_CONNECTIONS_MAX = 256;
/** At most this many online devices are remembered per pool, because a server could invent any number of devices. */
export const ONLINE_DEVICES_MAX = 16_000;
export const CONNECT_TIMEOUT_MS = 15_000;
/**
 * The first offer waits only this long for an answer, because it may have gone to a dead socket. The timeout doubles
 * for each further offer.
 */
export const ANSWER_TIMEOUT_FIRST_MS = 4_000;
export const CONNECT_RETRY_FIRST_MS = 500;
export const CONNECT_RETRY_MAX_MS = 20_000;
export const DISCONNECTED_WAIT_MS = 2_000;
export const ICE_RESTART_WAIT_MS = 10_000;
/** At most this many signals from one peer are queued. */
export const SIGNALS_QUEUED_MAX = 128;
/** At most this many devices may have queued signals, because a server could invent any number of devices. */
export const SIGNAL_SENDERS_MAX = 256;
export const CONNECTIONS_REMEMBERED_MAX = 256;
/**
 * One peer may open this many connections per minute in one pool. The limit is per pool, because a person's own devices
 * may share hundreds of pools.
 */
export const OFFERS_PER_MINUTE_MAX = 30;
export const PEER_PING_MS = 10_000;
/** In a pool too large for a full mesh, a device with fewer direct connections than this tries extra neighbours. */
export const DIRECT_NEIGHBOURS_MIN = 3;
/** Once this many devices could not be reached, spare neighbours are tried one at a time. */
export const SPARES_TRIED_QUICKLY = 48;
/** A connection that neither side needs any more is closed once it has carried no file and no circuit for this long. */
export const UNWANTED_CONNECTION_MS = 60_000;
/**
 * A connection that has carried no records, files or circuits for this long is idle. An idle connection can be replaced
 * at the connection limit, and lets its pool sleep.
 */
export const IDLE_CONNECTION_MS = 10_000;
/**
 * A peer whose connection was closed to make space cannot displace another connection for this long. Otherwise peers
 * would keep displacing each other.
 */
export const EVICTION_COOLDOWN_MS = 120_000;
/** A device tells its neighbours of changed connections after this delay, multiplied by its number of connections in the pool. */
export const NEIGHBOURS_DELAY_MS = 20;
/** This device forwards at most this many signals and circuit offers per minute for one neighbour. */
export const FORWARDED_PER_MINUTE_MAX = 400;
/**
 * Limits the signals and circuit offers per minute that one neighbour may forward to this device. This is higher than
 * the neighbour's limit per sender, FORWARDED_PER_MINUTE_MAX, so that a single sender cannot use it all up.
 */
export const RECEIVED_FORWARDS_PER_MINUTE_MAX = 2_400;
/** In a pool too large for a full mesh, a device checks this often for wanted files that no connected peer has. */
export const LOCATE_CHECK_MS = 2_000;
/** This is the longest pause between two `locate` queries for the sources of a file. */
export const LOCATE_PAUSE_MAX_MS = 60_000;
/** One neighbour may send this many `locate` queries per minute. */
export const LOCATES_PER_MINUTE_MAX = 120;
/**
 * A device that has a file tries for this long to connect to a device that asks for the file. It tries at most
 * ASKERS_MAX devices at once.
 */
export const ASKER_KEPT_MS = 30_000;
export const ASKERS_MAX = 4;

/**
 * Two devices that have no direct connection after this time try a circuit: an encrypted tunnel through a third device.
 * A later direct connection replaces the circuit.
 */
export const CIRCUIT_AFTER_MS = 1_000;
/** Replaces CIRCUIT_AFTER_MS in a pool too large for a full mesh, where other devices forward messages anyway. */
export const CIRCUIT_AFTER_LARGE_MS = 4_000;
export const CIRCUIT_ANSWER_MS = 4_000;
/** A circuit stays open this long beside the direct connection that replaces it, so that no transfer pauses. */
export const CIRCUIT_OVERLAP_MS = 2_000;
/** This is the longest pause between two attempts to replace a circuit with a direct connection. */
export const DIRECT_RETRY_MAX_MS = 60_000;
export const CIRCUIT_PING_MS = 5_000;
/** An answer to a ping that takes longer than this does not count. */
export const CIRCUIT_LATE_MS = 10_000;
/** A circuit ends if for this long no ping is answered, or none of the announced bulk frames arrives. */
export const CIRCUIT_SILENCE_MS = 30_000;
/** Each lane (channel) of a circuit gets a new key after this many bytes, and after CIRCUIT_KEY_MS. */
export const CIRCUIT_KEY_BYTES = 1024 ** 3;
export const CIRCUIT_KEY_MS = 60 * 60_000;
/** At most this many received bytes of a lane may wait for decryption. */
export const CIRCUIT_INBOX_BYTES_MAX = 32 * 1024 * 1024;
/**
 * One neighbour may have at most this many circuits open through this device, and at most this many circuits to this
 * device that are still opening.
 */
export const CIRCUITS_PER_NEIGHBOUR_MAX = 16;
/** A device relays at most this many circuits, in all pools together. */
export const RELAYED_CIRCUITS_MAX = 64;
export const ALWAYS_ON_RELAYED_CIRCUITS_MAX = 512;
/** A relay ends a circuit that has carried nothing for this long. A circuit in use is never idle, because it carries pings. */
export const RELAY_IDLE_MS = 40_000;
/** A relay grants no flow-control credit while its outgoing connection has more than this many bytes queued. */
export const RELAY_BUFFER_HIGH_BYTES = 512 * 1024;
/** A relay accepts no new circuit to a connection that has more than this many bytes of blocks to send. */
export const RELAY_BUFFER_MAX_BYTES = 2 * 1024 * 1024;
/** A device relays at most this many bytes a day for others, unless its person sets another quota. */
export const RELAY_BYTES_PER_DAY = 5_000_000_000;
export const PHONE_RELAY_BYTES_PER_DAY = 500_000_000;
export const ALWAYS_ON_RELAY_BYTES_PER_DAY = 100_000_000_000;

/** A file source, relay or neighbour that fails this many times ("strikes") within STRIKES_KEPT_MS is suspended. */
export const STRIKES_MAX = 3;
export const STRIKES_KEPT_MS = 10 * 60_000;
/** Requests that fail within this time count as one strike, because they have the same cause. */
export const STRIKE_PAUSE_MS = 3_000;
/**
 * A device with too many strikes is first suspended for this long. The time doubles for each further suspension, until
 * the device has had no strike for SUSPENSIONS_KEPT_MS.
 */
export const SUSPENSION_FIRST_MS = 30_000;
export const SUSPENSION_MAX_MS = 16 * 60_000;
export const SUSPENSIONS_KEPT_MS = 60 * 60_000;
export const SCORES_MAX = 4_096;

/** A peer with this many unread bytes on the control channel is disconnected. */
export const CONTROL_BUFFER_MAX_BYTES = 8 * 1024 * 1024;

export const BULK_BUFFER_HIGH_BYTES = 1024 * 1024;
