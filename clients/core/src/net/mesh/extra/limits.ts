// Defines the limits of the extra connections that speed up file transfers. The limits have a module of their own,
// because browsers load this code on demand.

/** The maximum number of WebRTC connections to one device in addition to the first connection. */
export const PARALLEL_CONNECTIONS_MAX = 3;
/** The maximum number of parallel connections to all devices together. Browsers allow a page a few hundred connections. */
export const PARALLEL_CONNECTIONS_TOTAL_MAX = 24;
/** With a round trip this long or longer, a single connection loses much of its rate with each lost packet. */
export const LONG_ROUND_TRIP_MS = 40;
/**
 * An extra connection that has not opened within this time is abandoned. The time is long because signals may wait
 * behind blocks.
 */
export const EXTRA_OPEN_TIMEOUT_MS = 20_000;
/** The pause between two attempts to open extra connections to the same device. */
export const EXTRA_RETRY_MS = 30_000;
export const EXTRA_PING_MS = 1_000;
/** An extra connection on which nothing arrives for this long is closed. The value must be less than SOURCE_SILENCE_MS. */
export const EXTRA_CONNECTION_SILENCE_MS = 7_000;
/**
 * An extra connection that carries no file for this long is closed. The value is at least EXTRA_RETRY_MS, so that the
 * connection can be reopened at once.
 */
export const EXTRA_IDLE_MS = 30_000;
/** Limits both the queued signals for extra connections and the signals that one such connection accepts. */
export const EXTRA_SIGNALS_MAX = 128;
/** Signals that are sent within SIGNAL_BATCH_MS share one frame, up to the count and the size below. */
export const SIGNAL_BATCH_MS = 20;
export const SIGNAL_BATCH_MAX = 32;
export const SIGNAL_BATCH_BYTES = 32 * 1024;
/**
 * For each TLS socket that it needs, a connection attempt accepts at most this many that pass the pre-shared key check.
 * There are surplus sockets because both sides dial.
 */
export const TLS_SOCKETS_PER_WANTED_MAX = 3;
/** The maximum number of TLS sockets for files, in addition to the two sockets of a connection that has moved to TLS. */
export const PARALLEL_SOCKETS_MAX = 7;
/**
 * A device moves its connection with a peer to TLS at most this many times in MOVES_PERIOD_MS, because some networks
 * keep cutting TLS sockets. A network change resets the count.
 */
export const MOVES_MAX = 3;
export const MOVES_PERIOD_MS = 10 * 60_000;
/** The longest pause between two attempts to move an idle connection to TLS. */
export const MOVE_PAUSE_MAX_MS = 24 * 3_600_000;
