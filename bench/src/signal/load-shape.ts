// The size of the load. Every socket belongs to a different device and has a different loopback address, so that no rate
// limit of the node is reached.

export const POOL_SIZE = { people: 8, devicesPerPerson: 4 };
export const DEVICES_PER_POOL = POOL_SIZE.people * POOL_SIZE.devicesPerPerson;

/** The size of a signal's body. */
export const SIGNAL_BYTES = 1024;
/** Sockets that are opened in parallel. */
export const OPENING_MAX = 32;
/** Signals of each pool before the measurement, for compilation and memory growth. A fixed time is too short on a busy machine. */
export const WARM_UP_SIGNALS_PER_POOL = 500;

/**
 * The number of groups with open sockets at the first and second measurement of memory. The first number is already large,
 * because the first few hundred sockets make a Node server load more code, which takes megabytes.
 */
export interface Groups {
  readonly few: number;
  readonly many: number;
}

export const DEFAULT_GROUPS: Groups = { few: 20, many: 64 };
