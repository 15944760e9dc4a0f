// Defines the keys of the engine's rows. Ids are lower-case hex and numbers have ten digits, so that the rows of a log
// sort in order.

import { type Bytes, toHex } from '@rockpool/protocol';

export type ChainName = 'user' | 'pool';

const DIGITS = 10;
/** The record index keeps this many bytes of a record's id. */
const ID_BYTES = 16;
const digits = (n: number) => n.toString().padStart(DIGITS, '0');

/**
 * Builds the row keys for one pool's first or second logs. A `logKey` is `device/incarnation`, where the incarnation is
 * an id that changes whenever the device starts a new log.
 */
export interface LogKeys {
  readonly records: string;
  record(logKey: string, seq: number): string;
  /** Records beyond a gap are stored under a different prefix, so that a log's last `record` row gives the log's length. */
  readonly looseRecords: string;
  looseRecord(logKey: string, seq: number): string;
  readonly ownLog: string;
  /** This row has the positions of the records that carry current names. Only version 0.1.0 stored the row. */
  readonly names: string;
  /** These rows have the arrival times of records whose own time was too far in the future. */
  readonly arrivals: string;
  arrival(logKey: string, seq: number): string;
  /** For a removed device's log, this row stores when this device hid the records beyond the end set by the removal. */
  hidden(logKey: string): string;
  /**
   * A removed device's log may have forked, so that the removal names another branch than the one stored here. This row
   * stores how many records both branches share.
   */
  fork(logKey: string): string;
  /** This prefix, followed by a log's key, names the row that says which of the log's signatures are unverified. */
  readonly vouched: string;
  /** This prefix, followed by a log's key, names the row that says how much of the log is in the index. */
  readonly indexed: string;
  /**
   * The row has the position of a record, or of one `edit` of the record. Listing the key without `edit` finds the
   * record and all its edits.
   */
  byId(id: Bytes, edit?: Bytes): string;
  /** Listing this key finds all relations to a message, with or without a date. */
  relationsTo(message: Bytes): string;
  /**
   * The row stores the log position of one relation to a message. Without `relation`, the result is a prefix that lists
   * the message's relations for `month`, or its relations without a date if `month` is omitted too.
   */
  relationTo(message: Bytes, relation?: Bytes, month?: string): string;
  tags(tag: string): string;
  tag(tag: string, logKey: string, seq: number): string;
  summary(logKey: string, page: number): string;
}

/** The rows of second logs have a `2` appended to their names. */
export function logKeys(pool: Bytes, log: 'first' | 'second'): LogKeys {
  const named = (name: string) => `${name}${log === 'first' ? '' : '2'}/${toHex(pool)}`;
  const [records, arrivals, ids] = [`${named('record')}/`, `${named('arrival')}/`, named('id')];
  const [relations, summaries] = [named('note'), named('summary')];
  const tags = (tag: string) => `${named('mark')}/${tag}/`;
  const short = (id: Bytes) => toHex(id.subarray(0, ID_BYTES));
  return {
    records,
    record: (logKey, seq) => `${records}${logKey}/${digits(seq)}`,
    looseRecords: `${named('loose')}/`,
    looseRecord: (logKey, seq) => `${named('loose')}/${logKey}/${digits(seq)}`,
    ownLog: named('log'),
    names: named('names'),
    hidden: (logKey) => `hidden/${toHex(pool)}/${logKey}`,
    fork: (logKey) => `hidden/${toHex(pool)}/${logKey}/fork`,
    vouched: `vouched/${toHex(pool)}/`,
    arrivals,
    arrival: (logKey, seq) => `${arrivals}${logKey}/${digits(seq)}`,
    indexed: `${named('indexed')}/`,
    byId: (id, edit) => `${ids}/${short(id)}${edit === undefined ? '' : `/${short(edit)}`}`,
    relationsTo: (message) => `${relations}/${short(message)}`,
    relationTo: (message, relation, month) =>
      `${relations}/${short(message)}${month === undefined ? '' : `@${month}`}/${relation === undefined ? '' : short(relation)}`,
    tags,
    tag: (tag, logKey, seq) => `${tags(tag)}${logKey}/${digits(seq)}`,
    summary: (logKey, page) => `${summaries}/${logKey}/${digits(page)}`,
  };
}

/** Returns the row key of one slice of a recording. `contentKey`, the key of the whole recording, is its prefix. */
export function sliceKey(contentKey: string, index: number): string {
  return `${contentKey}/${digits(index)}`;
}

/** Returns the log position at the end of the key of a record or a tag. */
export function positionIn(key: string): readonly [logKey: string, seq: number] {
  const [device, incarnation, seq] = key.split('/').slice(-3);
  return [`${device}/${incarnation}`, Number(seq)];
}

/**
 * These lists name every kind of row that a pool has; such a row's key starts with `name/poolId`. Add each new kind
 * here, or its rows are not deleted when the person leaves the pool.
 */
const INDEX_ROWS = ['indexed', 'summary', 'id', 'note', 'mark'];
const LOG_ROWS = ['record', 'loose', 'arrival', 'names', 'log'];
const OTHER_ROWS = [
  ...['pool', 'unread', 'unreadRuns', 'known', 'awaited', 'delivered', 'vector', 'push', 'vouched'],
  ...['absentRuns', 'logEndWait', 'mailboxLeft', 'mailboxListed', 'mailboxDrops'],
  ...['outgoing', 'outgoingContent', 'folderBatch'],
];
const ROWS_FOR_WHISPERS = ['hidden', 'keeping', 'retraction'];

/**
 * Returns the prefixes of all rows of a pool apart from its chain. With `keepsWhispers`, the rows that the pool's
 * whispers need are left out.
 */
export function poolPrefixes(pool: Bytes, keepsWhispers: boolean): readonly string[] {
  const second = (names: readonly string[]) => names.map((name) => `${name}2`);
  const names = [
    ...(keepsWhispers ? [] : [...second(LOG_ROWS), ...ROWS_FOR_WHISPERS]),
    ...[...LOG_ROWS, ...INDEX_ROWS, ...second(INDEX_ROWS), ...OTHER_ROWS],
  ];
  return names.map((name) => `${name}/${toHex(pool)}`);
}

/** This prefix, followed by a pool's id, names the summary of a sleeping pool. */
export const SUMMARY_ROWS = 'asleep/';

export const rowKeys = {
  summaries: SUMMARY_ROWS,
  storeVersion: 'storeVersion',
  account: 'account',
  /**
   * This row exists while an account with a paper key and no passkey is being created, until this device is signed in.
   * It lets the next start finish an interrupted creation.
   */
  unfinishedAccount: 'unfinishedAccount',
  /** While this device replaces its keys, this row stores the name under which the key store has the new keys. */
  renewal: 'renewal',
  /** This row lists replaced keys that are still valid. */
  formerKeys: 'formerKeys',
  /** This row lists this device's replaced keys that may still be needed to decrypt whispers. */
  retiredKeys: 'retiredKeys',
  profile: 'profile',
  deviceName: 'deviceName',
  settings: 'settings',
  chains: (name: ChainName) => `chain/${name}/`,
  chainEntry: (name: ChainName, id: Bytes, seq: number) =>
    `chain/${name}/${toHex(id)}/${digits(seq)}`,
  /** This prefix is followed by the hash of a removal that a peer has presented but no node has confirmed. */
  suspensions: 'suspension/',
  /** This prefix is followed by the id of a user whose account a node has reported as deleted. */
  deletedUsers: 'deletedUser/',
  forks: 'fork/',
  fork: (name: ChainName, id: Bytes) => `fork/${name}/${toHex(id)}`,
  unreadRuns: (pool: Bytes) => `unreadRuns/${toHex(pool)}`,
  absentRuns: (pool: Bytes) => `absentRuns/${toHex(pool)}`,
  /** `pool` and `unread` name the rows in which releases up to 0.2.0 stored the counts of unread messages. */
  pool: (pool: Bytes) => `pool/${toHex(pool)}`,
  unread: (pool: Bytes) => `unread/${toHex(pool)}`,
  knownLengths: (pool: Bytes) => `known/${toHex(pool)}`,
  /** This prefix is followed by the id of a record that is stored without its body, which other devices may have. */
  awaitedBodies: (pool: Bytes) => `awaited/${toHex(pool)}/`,
  deliveries: (pool: Bytes) => `delivered/${toHex(pool)}/`,
  /** These rows are kept per user, because another person may sign in after a sign-in has expired. */
  shared: (user: Bytes) => `shared/${toHex(user)}/`,
  personKeys: (user: Bytes) => `personKeys/${toHex(user)}`,
  passkeyTrials: (user: Bytes) => `personKeys/${toHex(user)}/trials`,
  firstSync: (user: Bytes) => `firstSync/${toHex(user)}`,
  /** This prefix is followed by the id of a pool that this always-on device joined only to store it for others. */
  keptForOthers: 'keptForOthers/',
  /** This prefix is followed by the id of a pool whose name is known only from an invite link. */
  invitedAs: 'invitedAs/',
  /** This prefix is followed by the id of a pool whose welcome this device has yet to read. */
  welcomeLinks: 'welcomeLink/',
  /** This row has the hash of the content of this device's newest `push` record. */
  push: (pool: Bytes) => `push/${toHex(pool)}`,
  /** This row exists while pushes for this device's messages may still be unsent. */
  duePushes: (pool: Bytes) => `push/${toHex(pool)}/due`,
  /**
   * Before this device ends the logs of a lost device, it waits for the records that it lacks. This row stores when
   * that wait began. `device` is the lost device's id in hex.
   */
  logEndWait: (pool: Bytes, device: string) => `logEndWait/${toHex(pool)}/${device}`,
  /** This row exists while the rows of a pool that was left are being erased. */
  erasing: (pool: Bytes) => `erasing/${toHex(pool)}`,
  keeping: (pool: Bytes) => `keeping/${toHex(pool)}`,
  whisperKey: (record: Bytes) => `whisper/${toHex(record)}`,
  /**
   * This row stores how far this device knew the recipient's account chain when it wrote a whisper, which tells for
   * which devices the whisper was encrypted. `tag` identifies the whisper.
   */
  encryptedFor: (tag: Bytes) => `sealedFor/${toHex(tag)}`,
  retractions: (pool: Bytes) => `retraction/${toHex(pool)}/`,
  vectors: (pool: Bytes) => `vector/${toHex(pool)}/`,
  vector: (pool: Bytes, device: Bytes, page: number) =>
    `vector/${toHex(pool)}/${toHex(device)}${page === 0 ? '' : `/${digits(page)}`}`,
  file: (id: string) => `file/${id}`,
  files: 'file/',
  fileTotals: 'fileTotals',
  fileUse: (id: string) => `fileUse/${id}`,
  fileCopies: (id: string) => `fileCopies/${id}`,
  /** This row exists while automatic downloads are off, because the cache is full of files that must not be deleted. */
  fileCacheFull: 'fileCacheFull',
  fileLinks: (user: Bytes) => `fileLink/${toHex(user)}/`,
  /** This prefix is followed by the id of an app pass that this device has signed. */
  appPasses: (user: Bytes) => `appPass/${toHex(user)}/`,
  /** This prefix is followed by the `sendId` of a message that is stored. */
  sent: 'sent/',
  /** These two prefixes are followed by the pool, user and key of a file that is not offered yet. */
  outgoing: 'outgoing/',
  outgoingContent: 'outgoingContent/',
  /** This prefix is followed by the id of a batch of changes to a shared folder that this device opens on demand. */
  folderBatches: (pool: Bytes, folder: string) => `folderBatch/${toHex(pool)}/${folder}/`,
  /** These rows store the heads of a shared folder's bundles in the pool backup. The bundle's stream ends the key. */
  folderHeads: (pool: Bytes, folder: string) => `folderBatch/${toHex(pool)}/${folder}.heads/`,
  fileSettings: 'fileSettings',
  relayQuota: 'relayQuota',
  credibility: 'credibility',
  hashPages: (blob: string) => `hashes/${blob}/`,
  hashPage: (blob: string, page: number) => `hashes/${blob}/${digits(page)}`,
  // These rows store a file's Merkle hashes in the format of the first release.
  leaves: (id: string) => `leaves/${id}`,
  treeParts: (id: string) => `tree/${id}/`,
} as const;
