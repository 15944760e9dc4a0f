// Defines a device's requests to a mailbox, and the answers (docs/internals/protocol/mailbox.md). Stream names and
// items are opaque to the mailbox.

import {
  array,
  bytes,
  bytesUpTo,
  map,
  oneOf,
  type SchemaType,
  tuple,
  uint,
} from '../encoding/schema.ts';
import {
  BACKUP_PEOPLE_MAX,
  BACKUP_PERSON_BYTES_MAX,
  BACKUP_PERSON_STREAMS_MAX,
  MAILBOX_ITEM_BYTES_MAX,
  MAILBOX_ITEMS_PER_PUT_MAX,
  MAILBOX_NAME_BYTES_MAX,
  MAILBOX_RANGES_MAX,
  MAILBOX_SLICES_MAX,
  MAILBOX_STREAMS_MAX,
  MAILBOX_TICKET_BYTES_MAX,
  MAILBOX_TICKETS_MAX,
  MAILBOX_WAIT_MAX_MS,
  WATCHED_POOLS_MAX,
} from '../limits.ts';

export const MAILBOX_PATH = '/mailbox';

const v = oneOf(1);
const flag = oneOf(0, 1);
const account = bytes(32);
const cursor = bytesUpTo(32, 1);
const data = bytesUpTo(MAILBOX_ITEM_BYTES_MAX, 1);
const named = {
  kind: oneOf('key', 'status', 'records', 'file'),
  name: bytesUpTo(MAILBOX_NAME_BYTES_MAX, 1),
};
/** A range includes `from` and excludes `to`. */
const range = { from: uint(), to: uint() };
/** [BOX-5] `setting` is the CBOR of a signed record, which the mailbox does not read. */
const switched = { on: flag, setting: bytesUpTo(1024, 1) };

export const mailboxInfoSchema = map(
  { v, fileBytesMax: uint(), usedPercent: uint(100) },
  /** Only a mailbox that keeps pool backups sends this field. */
  { backup: map({ usedPercent: uint(100), up: flag }) },
);
export type MailboxInfo = SchemaType<typeof mailboxInfoSchema>;

const listed = {
  /** The ranges are ascending, and neither touch nor overlap. */
  ranges: array(tuple(uint(), uint()), MAILBOX_RANGES_MAX, 1),
  /** The version changes with each change of the stream. */
  version: uint(),
};
const streamSchema = map({ account, ...named, ...listed });
export type MailboxStream = SchemaType<typeof streamSchema>;

const sliceSchema = map({ account, ...named, ...range });
export type MailboxSlice = SchemaType<typeof sliceSchema>;
const parts = array(sliceSchema, MAILBOX_SLICES_MAX, 1);

const itemSchema = map({ ...named, ...range, lifeMs: uint(), data }, { reader: account });
export type MailboxItem = SchemaType<typeof itemSchema>;

/** Describes the namespaces that a list ticket covers. An empty byte string means that there is no cursor. */
const listSchema = map(
  {
    /** Lists [index, cursor] for each namespace whose cursor has changed from that in `boxes`. */
    moved: array(tuple(uint(), bytesUpTo(32)), WATCHED_POOLS_MAX),
    /** Lists the indexes of the namespaces that this request does not wait for. */
    skipped: array(uint(), WATCHED_POOLS_MAX),
  },
  /** Lists [pool, cursor] for each namespace. The mailbox remembers the list with the ticket. */
  { boxes: array(tuple(bytes(32), bytesUpTo(32)), WATCHED_POOLS_MAX) },
);

/** Each key is the last segment of the request's URL path. */
export const MAILBOX_REQUESTS = {
  look: {
    request: map({ v }, { cursor }),
    /** With `whole: 0`, the answer lists only the streams that have changed since the cursor. */
    answer: map(
      { v, cursor, whole: flag, streams: array(streamSchema, MAILBOX_STREAMS_MAX) },
      { switch: map(switched) },
    ),
  },
  read: {
    request: map({ v, parts }),
    /** Each item is [index of its slice in `parts`, from, to, data]. With `more: 1`, further items did not fit. */
    answer: map({
      v,
      items: array(tuple(uint(), uint(), uint(), data), MAILBOX_STREAMS_MAX),
      more: flag,
    }),
  },
  put: {
    request: map({ v, items: array(itemSchema, MAILBOX_ITEMS_PER_PUT_MAX, 1) }),
    answer: map({ v }),
  },
  drop: { request: map({ v, parts }), answer: map({ v }) },
  switch: { request: map({ v, ...switched }), answer: map({ v }) },
  wait: {
    request: map(
      {
        v,
        boxes: array(
          map({ ticket: bytesUpTo(MAILBOX_TICKET_BYTES_MAX) }, { cursor }),
          MAILBOX_TICKETS_MAX,
          1,
        ),
        waitMs: uint(MAILBOX_WAIT_MAX_MS),
      },
      { list: listSchema },
    ),
    /**
     * `changed` has the indexes of the namespaces that have changed since their cursor, or whose ticket is not valid. A
     * namespace without a cursor counts as changed if it has a stream or a switch. `listed` answers a request with
     * `list`: 0 asks the device to send `boxes` again.
     */
    answer: map({ v, changed: array(uint(), WATCHED_POOLS_MAX) }, { listed: flag }),
  },
} as const;

type Requests = typeof MAILBOX_REQUESTS;
export type MailboxRequestName = keyof Requests;
export type MailboxRequest<Name extends MailboxRequestName> = SchemaType<Requests[Name]['request']>;
export type MailboxAnswer<Name extends MailboxRequestName> = SchemaType<Requests[Name]['answer']>;

export const BACKUP_PATH = `${MAILBOX_PATH}/backup`;

/** [BKP-6] `person` and `values` exist only in the backup of a user's own pool. */
const backupKind = oneOf('key', 'records', 'file', 'person', 'values');
const backupNamed = { ...named, kind: backupKind };
const backupParts = array(map({ account, ...backupNamed, ...range }), MAILBOX_SLICES_MAX, 1);
/**
 * [BKP-4] For an item, `writtenMs` is the time when its oldest message was written. For a stream, it is the latest such
 * time among the items.
 */
const written = { writtenMs: uint() };
const timeLimit = { keptMs: uint(), beforeMs: uint() };
const done = map({ v });
/** [BKP-13] A mailbox of release 0.5.0 lists in pages only if `paged` is set. Later releases always list in pages. */
const paged = { paged: oneOf(1) };
/** In the answer to a `look` request, a stream without ranges has been deleted. */
const backupListed = { ...listed, ranges: array(tuple(uint(), uint()), MAILBOX_RANGES_MAX) };

/** Defines the requests of docs/internals/protocol/backup.md. Each key is the last segment of the request's URL path. */
export const BACKUP_REQUESTS = {
  look: {
    request: map({ v, kinds: array(backupKind, 5, 1) }, { cursor, ...paged }),
    answer: map(
      {
        ...{ v, cursor, whole: flag },
        streams: array(
          map({ account, ...backupNamed, ...backupListed }, written),
          MAILBOX_STREAMS_MAX,
        ),
      },
      {
        switch: map(switched),
        limit: map(timeLimit),
        /** A further page follows at the cursor. */
        more: oneOf(1),
        /**
         * [BKP-14] The mailbox has reloaded its index since it issued the cursor, and may have lost what was uploaded
         * after the cursor.
         */
        reloaded: oneOf(1),
        /**
         * [BKP-19] The number of bytes that the requester's shared folders may still add. Only the answer to a `look`
         * request for files has this field.
         */
        room: uint(),
      },
    ),
  },
  read: { request: map({ v, parts: backupParts }), answer: MAILBOX_REQUESTS.read.answer },
  put: {
    request: map(
      {
        v,
        items: array(
          map({ ...backupNamed, ...range, data }, { reader: account, ...written }),
          MAILBOX_ITEMS_PER_PUT_MAX,
          1,
        ),
      },
      paged,
    ),
    answer: done,
  },
  drop: { request: map({ v, parts: backupParts }), answer: done },
  switch: MAILBOX_REQUESTS.switch,
  limit: { request: map({ v, ...timeLimit }), answer: done },
  undo: { request: map({ v }), answer: done },
  people: {
    request: map({ v, users: array(account, BACKUP_PEOPLE_MAX, 1) }),
    /** Each item of `people` is [user, data]. A user's newest item comes first. */
    answer: map({
      v,
      people: array(
        tuple(account, bytesUpTo(BACKUP_PERSON_BYTES_MAX, 1)),
        BACKUP_PEOPLE_MAX * BACKUP_PERSON_STREAMS_MAX,
      ),
    }),
  },
} as const;

type Backup = typeof BACKUP_REQUESTS;
export type BackupRequestName = keyof Backup;
export type BackupRequest<Name extends BackupRequestName> = SchemaType<Backup[Name]['request']>;
export type BackupAnswer<Name extends BackupRequestName> = SchemaType<Backup[Name]['answer']>;
export type BackupItem = BackupRequest<'put'>['items'][number];
