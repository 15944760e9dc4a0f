// Keys of the engine's rows. Ids are lower-case hex and numbers have ten digits, so that the rows of a log
// sort in order.

import { type Bytes, toHex } from '@rockpool/protocol';

export type ChainName = 'user' | 'pool';

const DIGITS = 10;
/** How many bytes of a record's id the index keeps. */
const ID_BYTES = 16;
const digits = (n: number) => n.toString().padStart(DIGITS, '0');

/** Keys of the rows of one pool's first or second logs. `logKey` is device and incarnation, with a slash between. */
export interface LogKeys {
  readonly records: string;
  record(logKey: string, seq: number): string;
  /** Records beyond a gap. They have rows of another name, so that a log's last row gives its length. */
  readonly looseRecords: string;
  looseRecord(logKey: string, seq: number): string;
  readonly ownLog: string;
  /** Positions of the records with current names. Only 0.1.0 stored them. */
  readonly names: string;
  /** Times at which records arrived whose own time was too far ahead. */
  readonly arrivals: string;
  arrival(logKey: string, seq: number): string;
  /** Key of the row with the time at which this device hid the records after the end of this log. */
  hidden(logKey: string): string;
  /** Key of the row that says how many records of this log are also in the branch that its end names. */
  fork(logKey: string): string;
  /** Followed by a log's key, this names the row that says which of its signatures are unverified. */
  readonly vouched: string;
  /** Followed by a log's key, this names the row that says how much of that log is in the index. */
  readonly indexed: string;
  /** Key of the row that has the position of a record, or of one `edit` of it. Listing the key without `edit` finds all. */
  byId(id: Bytes, edit?: Bytes): string;
  /** Listing this key finds all notes on a message, with or without a date. */
  relationsTo(message: Bytes): string;
  /** Key of the row that has the position of a note on a message. Without `note`, it lists those of `month`, or the undated ones. */
  relationTo(message: Bytes, relation?: Bytes, month?: string): string;
  tags(tag: string): string;
  tag(tag: string, logKey: string, seq: number): string;
  summary(logKey: string, page: number): string;
}

/** Second logs have rows of other names. */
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

/** The key of a slice of a recording, below that of its whole content. */
export function sliceKey(contentKey: string, index: number): string {
  return `${contentKey}/${digits(index)}`;
}

/** The position at the end of the key of a record or a mark. */
export function positionIn(key: string): readonly [logKey: string, seq: number] {
  const [device, incarnation, seq] = key.split('/').slice(-3);
  return [`${device}/${incarnation}`, Number(seq)];
}

/** The names of a pool's rows, which are followed by a slash and its id. A new name must be added here, or its rows outlast leaving. */
const INDEX_ROWS = ['indexed', 'summary', 'id', 'note', 'mark'];
const LOG_ROWS = ['record', 'loose', 'arrival', 'names', 'log'];
const OTHER_ROWS = [
  ...['pool', 'unread', 'unreadRuns', 'known', 'awaited', 'delivered', 'vector', 'push', 'vouched'],
  ...['absentRuns', 'logEndWait', 'mailboxLeft', 'mailboxListed', 'mailboxDrops'],
  ...['outgoing', 'outgoingContent', 'folderBatch'],
];
const ROWS_FOR_WHISPERS = ['hidden', 'keeping', 'retraction'];

/** The prefixes of all rows of a pool apart from its chain, or of all that its whispers do not need. */
export function poolPrefixes(pool: Bytes, keepsWhispers: boolean): readonly string[] {
  const second = (names: readonly string[]) => names.map((name) => `${name}2`);
  const names = [
    ...(keepsWhispers ? [] : [...second(LOG_ROWS), ...ROWS_FOR_WHISPERS]),
    ...[...LOG_ROWS, ...INDEX_ROWS, ...second(INDEX_ROWS), ...OTHER_ROWS],
  ];
  return names.map((name) => `${name}/${toHex(pool)}`);
}

/** The prefix of the summaries of sleeping pools, which is followed by a pool's id. */
export const SUMMARY_ROWS = 'asleep/';

export const rowKeys = {
  summaries: SUMMARY_ROWS,
  storeVersion: 'storeVersion',
  account: 'account',
  /** An account with only a paper key, from the signing of its first links until this device has taken it. */
  unfinishedAccount: 'unfinishedAccount',
  /** The name of new keys, from their creation until this device uses them. */
  renewal: 'renewal',
  /** Replaced keys that are still valid. */
  formerKeys: 'formerKeys',
  /** Renewed keys that may still open whispers. */
  retiredKeys: 'retiredKeys',
  profile: 'profile',
  deviceName: 'deviceName',
  settings: 'settings',
  chains: (name: ChainName) => `chain/${name}/`,
  chainEntry: (name: ChainName, id: Bytes, seq: number) =>
    `chain/${name}/${toHex(id)}/${digits(seq)}`,
  /** Prefix that is followed by the hash of a removal that only other devices have shown. */
  suspensions: 'suspension/',
  /** Prefix that is followed by the id of a user whose account a node has called deleted. */
  deletedUsers: 'deletedUser/',
  forks: 'fork/',
  fork: (name: ChainName, id: Bytes) => `fork/${name}/${toHex(id)}`,
  unreadRuns: (pool: Bytes) => `unreadRuns/${toHex(pool)}`,
  absentRuns: (pool: Bytes) => `absentRuns/${toHex(pool)}`,
  /** `pool` and `unread` name the rows in which releases up to 0.2.0 stored the counts of unread messages. */
  pool: (pool: Bytes) => `pool/${toHex(pool)}`,
  unread: (pool: Bytes) => `unread/${toHex(pool)}`,
  knownLengths: (pool: Bytes) => `known/${toHex(pool)}`,
  /** Prefix that is followed by the id of a record whose body is awaited. */
  awaitedBodies: (pool: Bytes) => `awaited/${toHex(pool)}/`,
  deliveries: (pool: Bytes) => `delivered/${toHex(pool)}/`,
  /** By user, because another person may sign in after a sign-in has expired. */
  shared: (user: Bytes) => `shared/${toHex(user)}/`,
  personKeys: (user: Bytes) => `personKeys/${toHex(user)}`,
  passkeyTrials: (user: Bytes) => `personKeys/${toHex(user)}/trials`,
  firstSync: (user: Bytes) => `firstSync/${toHex(user)}`,
  /** Prefix that is followed by the id of a pool that this device joined because it offers itself to everybody. */
  keptForOthers: 'keptForOthers/',
  /** Prefix that is followed by the id of a pool whose name is known only from an invite link. */
  invitedAs: 'invitedAs/',
  /** Prefix that is followed by the id of a pool whose welcome this device has yet to read. */
  welcomeLinks: 'welcomeLink/',
  /** The hash of what this device's newest `push` record says. */
  push: (pool: Bytes) => `push/${toHex(pool)}`,
  /** It exists while messages of this device may lack their pushes. */
  duePushes: (pool: Bytes) => `push/${toHex(pool)}/due`,
  /** When this device began to wait with the end of the logs of a lost device (hex). */
  logEndWait: (pool: Bytes, device: string) => `logEndWait/${toHex(pool)}/${device}`,
  /** It exists while the rows of a pool that was left are being erased. */
  erasing: (pool: Bytes) => `erasing/${toHex(pool)}`,
  keeping: (pool: Bytes) => `keeping/${toHex(pool)}`,
  whisperKey: (record: Bytes) => `whisper/${toHex(record)}`,
  /** By the tag of a whisper that this device wrote: how much of the recipient's chain it knew then. */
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
  /** It exists while files come only on request, because too many must stay. */
  fileCacheFull: 'fileCacheFull',
  fileLinks: (user: Bytes) => `fileLink/${toHex(user)}/`,
  /** Prefix that is followed by the id of an app pass that this device has signed. */
  appPasses: (user: Bytes) => `appPass/${toHex(user)}/`,
  /** Prefix that is followed by the `sendId` of a message that is stored. */
  sent: 'sent/',
  /** Prefixes that are followed by pool, user and key of a file that is not offered yet. */
  outgoing: 'outgoing/',
  outgoingContent: 'outgoingContent/',
  /** Prefix that is followed by the id of a batch that a guest has of this shared folder. */
  folderBatches: (pool: Bytes, folder: string) => `folderBatch/${toHex(pool)}/${folder}/`,
  /** Prefix that is followed by the stream of a parcel in the backup. The row has the head of that parcel. */
  folderHeads: (pool: Bytes, folder: string) => `folderBatch/${toHex(pool)}/${folder}.heads/`,
  fileSettings: 'fileSettings',
  relayQuota: 'relayQuota',
  credibility: 'credibility',
  hashPages: (blob: string) => `hashes/${blob}/`,
  hashPage: (blob: string, page: number) => `hashes/${blob}/${digits(page)}`,
  // Hashes in the first version's format.
  leaves: (id: string) => `leaves/${id}`,
  treeParts: (id: string) => `tree/${id}/`,
} as const;
