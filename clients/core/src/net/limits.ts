// The limits of this layer. Each name ends with its unit.

export const REQUEST_TIMEOUT_MS = 8_000;
/** Attempts of an idempotent request, on different nodes. */
export const REQUEST_TRIES_MAX = 3;
export const REQUESTS_PENDING_MAX = 256;
/** A signal that the node has not refused by then counts as passed on. */
export const SIGNAL_REFUSAL_MS = 2_000;
/** If the node sent nothing at all within SIGNAL_REFUSAL_MS, it must answer a ping within this time. */
export const SIGNAL_SILENCE_MS = 4_000;
export const SIGNALS_PENDING_MAX = 2_048;
/** A socket without a hello by then is closed. */
export const HELLO_TIMEOUT_MS = 5_000;
/**
 * The same after several failed attempts. A browser begins each socket at the first address of the host name, and if that
 * machine is dead, it tries the next only after a router has reported that, which takes seconds.
 */
export const SLOW_HELLO_TIMEOUT_MS = 15_000;
/**
 * This timeout is long: when thousands of devices reconnect at once, `auth` waits in a queue, and a new socket would start at the
 * end of that queue. Heartbeats notice a dead node.
 */
export const AUTH_TIMEOUT_MS = 50_000;
/** The sum of these two is how long nobody can reach an idle device after the machine of its node has failed. */
export const HEARTBEAT_MS = 5_000;
export const HEARTBEAT_SILENCE_MS = 5_000;
/**
 * HEARTBEAT_MS for a page in which the person has done nothing for RESTING_AFTER_MS. Nodes ping every 15 seconds by themselves,
 * which keeps proxies from closing the socket, but a page does not see those pings.
 */
export const RESTING_HEARTBEAT_MS = 25_000;
export const RESTING_AFTER_MS = 60_000;
/** HEARTBEAT_SILENCE_MS after a network change, when the old socket is probably dead. */
export const NETWORK_CHANGE_SILENCE_MS = 2_000;
export const RECONNECT_FIRST_MS = 120;
export const RECONNECT_MAX_MS = 8_000;
/** The longest pause while the servers do not know this device. Only a restored backup could change their answer. */
export const UNKNOWN_DEVICE_RECONNECT_MAX_MS = 10 * 60_000;
/** The same for a device that the servers have lost. Their operator may let it back in at any moment. */
export const FORGOTTEN_DEVICE_RECONNECT_MAX_MS = 60_000;
/** How long the view reports that a node is running again. */
export const NODE_BACK_SHOWN_MS = 10_000;
/** How long a node counts as stopped after its socket broke, whatever the other nodes report. */
export const NODE_SUSPECT_MS = 4_000;

/** Up to this many online devices form a full mesh; more form a skip graph (mesh/neighbours.ts). */
export const FULL_MESH_DEVICES_MAX = 8;
/** The connections of this device, in all pools together. */
export const CONNECTIONS_MAX = 64;
/** The same for an always-on device, which everybody in all its pools wants to reach. */
export const ALWAYS_ON_CONNECTIONS_MAX = 256;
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
/** Connections that one peer may open per minute in one pool. A person's own devices may share hundreds of pools. */
export const OFFERS_PER_MINUTE_MAX = 30;
export const PEER_PING_MS = 10_000;
/** In a larger mesh, a device with fewer direct connections looks for spare neighbours. */
export const DIRECT_NEIGHBOURS_MIN = 3;
/** After this many devices that could not be reached, spare neighbours are tried one at a time. */
export const SPARES_TRIED_QUICKLY = 48;
/** A connection that neither side wants is closed once it has carried no file and no circuit for this long. */
export const UNWANTED_CONNECTION_MS = 60_000;
/** A connection that has carried no records, files or circuits for this long gives way at the limit, and lets its pool sleep. */
export const IDLE_CONNECTION_MS = 10_000;
/** A device that has given way against its will replaces no other connection for this long. */
export const GIVEN_WAY_MS = 120_000;
/** A device tells its neighbours of changed connections after this delay, multiplied by its number of connections in the pool. */
export const NEIGHBOURS_DELAY_MS = 20;
/** Signals and offers of circuits that this device passes on for one neighbour per minute. */
export const PASSED_PER_MINUTE_MAX = 400;
/**
 * Signals and offers of circuits for this device itself that it accepts from one neighbour per minute. This limit is higher than
 * PASSED_PER_MINUTE_MAX, so that no single sender can use up all that a relay may bring.
 */
export const BROUGHT_PER_MINUTE_MAX = 2_400;
/** How often a device in a larger mesh looks whether a requested file has no source. */
export const LOCATE_CHECK_MS = 2_000;
/** The longest pause between two `locate` questions for the sources of a file. */
export const LOCATE_PAUSE_MAX_MS = 60_000;
/** `locate` questions that one neighbour may send per minute. */
export const LOCATES_PER_MINUTE_MAX = 120;
/** A device that has the file tries this long to connect to a device that asks for it, and to at most ASKERS_MAX at once. */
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
/** An answer to a ping that takes longer than this does not count. */
export const CIRCUIT_LATE_MS = 10_000;
/** A circuit ends if for this long no ping is answered, or none of the announced bulk frames arrives. */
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
/** A relay accepts no new circuit to a connection that has more than this many bytes of blocks to send. */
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

/** A peer with this many unread bytes on the control channel is disconnected. */
export const CONTROL_BUFFER_MAX_BYTES = 8 * 1024 * 1024;

export const BULK_BUFFER_HIGH_BYTES = 1024 * 1024;
