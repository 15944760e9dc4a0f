// Limits of extra connections. They are apart from the others, because browsers load them later.

/** WebRTC connections beside the first one. */
export const PARALLEL_CONNECTIONS_MAX = 3;
/** The parallel connections with all devices together. Browsers allow a page a few hundred. */
export const PARALLEL_CONNECTIONS_TOTAL_MAX = 24;
/** With a round trip this long or longer, a single connection loses much of its rate with each lost packet. */
export const LONG_ROUND_TRIP_MS = 40;
/** An extra connection that is not open by then is given up. Its signals may wait behind blocks. */
export const EXTRA_OPEN_TIMEOUT_MS = 20_000;
/** Pause between two attempts with one device. */
export const EXTRA_RETRY_MS = 30_000;
export const EXTRA_PING_MS = 1_000;
/** An extra connection on which nothing arrives for this long is closed. Less than SOURCE_SILENCE_MS. */
export const EXTRA_SILENCE_MS = 7_000;
/**
 * An extra connection that carries no file for this long is closed. At least EXTRA_RETRY_MS, so that it can be reopened at once.
 */
export const EXTRA_IDLE_MS = 30_000;
/** Limits both the queued signals for extra connections and the signals that one such connection accepts. */
export const EXTRA_SIGNALS_MAX = 128;
/** Signals within this time share a frame, up to this many and this size. */
export const SIGNAL_BATCH_MS = 20;
export const SIGNAL_BATCH_MAX = 32;
export const SIGNAL_BATCH_BYTES = 32 * 1024;
/** Sockets of one attempt whose other end has the key, for each one that is wanted. Both sides dial. */
export const TLS_SOCKETS_PER_WANTED_MAX = 3;
/** TLS sockets for files beside the two of a connection that has moved. */
export const PARALLEL_SOCKETS_MAX = 7;
/** A device starts at most this many moves to TLS per period and network, because the path may keep cutting the sockets. */
export const MOVES_MAX = 3;
export const MOVES_PERIOD_MS = 10 * 60_000;
/** The longest pause between two attempts to move an idle connection. */
export const MOVE_PAUSE_MAX_MS = 24 * 3_600_000;
