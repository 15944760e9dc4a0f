// Keys of the engine's rows. Ids are lower-case hex and numbers have ten digits, so that the rows of a log
// sort in order.

import { type Bytes, toHex } from '@rockpool/protocol';

export type ChainName = 'user' | 'pool';

const DIGITS = 10;
/** Records whose keys differ only in the last digits are read together. */
const PAGE_DIGITS = 2;
export const PAGE_RECORDS = 10 ** PAGE_DIGITS;
const digits = (n: number) => n.toString().padStart(DIGITS, '0');

/** Keys of the rows of one pool's first or second logs. */
export interface LogKeys {
  readonly records: string;
  record(device: Bytes, incarnation: Bytes, seq: number): string;
  logRecords(device: Bytes, incarnation: Bytes): string;
  /** Key prefix of the page that contains this record. */
  recordPage(device: Bytes, incarnation: Bytes, seq: number): string;
  readonly ownLog: string;
  /** Positions of the records with current names. */
  readonly names: string;
  /** Times at which records arrived whose own time was too far ahead. */
  readonly arrivals: string;
  arrival(device: Bytes, incarnation: Bytes, seq: number): string;
  /** Since when the records after the end of this log are hidden. */
  hidden(device: Bytes, incarnation: Bytes): string;
}

/** Second logs have rows of other names, because the first release would misread them. */
export function logKeys(pool: Bytes, log: 'first' | 'second'): LogKeys {
  const [recordName, logName] = log === 'first' ? ['record', 'log'] : ['record2', 'log2'];
  const records = `${recordName}/${toHex(pool)}/`;
  const arrivals = `${log === 'first' ? 'arrival' : 'arrival2'}/${toHex(pool)}/`;
  const logRecords = (device: Bytes, incarnation: Bytes) =>
    `${records}${toHex(device)}/${toHex(incarnation)}/`;
  return {
    records,
    record: (device, incarnation, seq) => logRecords(device, incarnation) + digits(seq),
    logRecords,
    recordPage: (device, incarnation, seq) =>
      logRecords(device, incarnation) + digits(seq).slice(0, -PAGE_DIGITS),
    ownLog: `${logName}/${toHex(pool)}`,
    names: `${log === 'first' ? 'names' : 'names2'}/${toHex(pool)}`,
    hidden: (device, incarnation) => `hidden/${toHex(pool)}/${toHex(device)}/${toHex(incarnation)}`,
    arrivals,
    arrival: (device, incarnation, seq) =>
      `${arrivals}${toHex(device)}/${toHex(incarnation)}/${digits(seq)}`,
  };
}

export const rowKeys = {
  account: 'account',
  /** The name of new keys, from their creation until this device uses them. */
  renewal: 'renewal',
  /** Replaced keys that are still valid. */
  formerKeys: 'formerKeys',
  profile: 'profile',
  deviceName: 'deviceName',
  settings: 'settings',
  chains: (name: ChainName) => `chain/${name}/`,
  link: (name: ChainName, id: Bytes, seq: number) => `chain/${name}/${toHex(id)}/${digits(seq)}`,
  forks: 'fork/',
  fork: (name: ChainName, id: Bytes) => `fork/${name}/${toHex(id)}`,
  pool: (pool: Bytes) => `pool/${toHex(pool)}`,
  unread: (pool: Bytes) => `unread/${toHex(pool)}`,
  deliveries: (pool: Bytes) => `delivered/${toHex(pool)}/`,
  pictures: (pool: Bytes) => `picture/${toHex(pool)}/`,
  /** By user, because another person may sign in after a sign-in has expired. */
  shared: (user: Bytes) => `shared/${toHex(user)}/`,
  firstSync: (user: Bytes) => `firstSync/${toHex(user)}`,
  retractions: (pool: Bytes) => `retraction/${toHex(pool)}/`,
  vectors: (pool: Bytes) => `vector/${toHex(pool)}/`,
  vector: (pool: Bytes, device: Bytes, page: number) =>
    `vector/${toHex(pool)}/${toHex(device)}${page === 0 ? '' : `/${digits(page)}`}`,
  file: (id: string) => `file/${id}`,
  files: 'file/',
  hashPages: (blob: string) => `hashes/${blob}/`,
  hashPage: (blob: string, page: number) => `hashes/${blob}/${digits(page)}`,
  // Hashes in the first version's format.
  leaves: (id: string) => `leaves/${id}`,
  treeParts: (id: string) => `tree/${id}/`,
  treePart: (id: string, part: number) => `tree/${id}/${digits(part)}`,
} as const;
