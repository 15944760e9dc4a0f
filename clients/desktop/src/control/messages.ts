// The messages between commands and a running agent. A connection handles one request at a time. The agent answers with
// any number of events and then one result. While a command offers a file, the agent requests slices of it.

import type { Delivery, DeviceView, OpenInviteView } from '@rockpool/client-core';
import {
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  INVITE_USES_MAX,
  MEDIA_TYPE_BYTES_MAX,
  MESSAGE_TEXT_BYTES_MAX,
  POOL_NAME_BYTES_MAX,
} from '@rockpool/protocol';
import type { Failure } from '../failure.ts';
import { SLICE_BYTES_MAX } from './frames.ts';

const CONTROL_VERSION = 1;
export const CONTROL_SOCKET = 'agent.sock';
/** Files that one `rockpool send` can offer. */
export const DELIVERIES_MAX = 1000;

/** Files that one `importFiles` names. */
export const IMPORTED_PATHS_MAX = 32;
const PATH_CHARACTERS_MAX = 1024;

const ID_CHARACTERS_MAX = 160;
/** A pool is chosen by its name or id, or the beginning of one of them. An id has 64 characters. */
const CHOICE_CHARACTERS_MAX = POOL_NAME_BYTES_MAX;
const LINK_CHARACTERS_MAX = 8_192;

export interface PoolSummary {
  readonly id: string;
  readonly name: string;
  readonly members: number;
  /** Other members who are online. */
  readonly online: number;
  /** Other devices that are online, including the person's own. */
  readonly devices: number;
  /** Whether the person's always-on devices take part; omitted if there is none. */
  readonly kept?: boolean;
}

/** What `--to` names. */
export interface Recipient extends PoolSummary {
  /** The pool is "My devices". */
  readonly isOwn?: true;
  /** The one device there that is meant. */
  readonly device?: PoolName;
}

export interface Said {
  /** Omitted if the text is blank. */
  readonly entryId?: string;
  /** Recipients of whom no device is online. */
  readonly waitsFor?: readonly Delivery[];
}

export interface PoolName {
  readonly id: string;
  readonly name: string;
}

/** A file of a pool, ready to be saved. */
export interface ReadyFile {
  readonly pool: PoolName;
  readonly entry: string;
  readonly name: string;
  readonly size: number;
  readonly from: string;
}

export interface PoolMembers {
  /** What this device may do in the pool. */
  readonly role: Role;
  readonly members: readonly {
    readonly id: string;
    readonly name: string;
    readonly role: Role;
    readonly isMe: boolean;
    readonly online: boolean;
  }[];
  readonly invites: readonly OpenInviteView[];
}

export interface AccountSummary {
  readonly devices: readonly {
    readonly id: string;
    readonly name: string;
    readonly kind: DeviceView['kind'];
    readonly isThis: boolean;
    readonly online: boolean;
    readonly addedMs: number;
    readonly lastSeenMs?: number;
  }[];
  /** Their ids. */
  readonly passkeys: readonly string[];
  /** When the paper key was made; omitted if there is none. */
  readonly paperKeyMs?: number;
}

type Role = 'owner' | 'member';

/** Requests that show or change pools and the account. */
export type ChangeRequest =
  | { readonly op: 'members'; readonly pool: string }
  | { readonly op: 'newPool'; readonly name: string }
  /** `invite`: the fragment of the link. */
  | { readonly op: 'join'; readonly invite: string }
  | { readonly op: 'renamePool'; readonly pool: string; readonly name: string }
  | { readonly op: 'invite'; readonly pool: string; readonly uses: number }
  | { readonly op: 'withdraw'; readonly pool: string; readonly invite: string }
  | {
      readonly op: 'role';
      readonly pool: string;
      readonly user: string;
      readonly role: Role;
    }
  /** Of another member, or of this person, who leaves. */
  | { readonly op: 'endMembership'; readonly pool: string; readonly user: string }
  | { readonly op: 'keep'; readonly pool: string; readonly isKept: boolean }
  /** Whether the server's always-on device offers itself. */
  | { readonly op: 'hasServerAnchor' }
  | { readonly op: 'addServerAnchor'; readonly pool: string }
  | { readonly op: 'account' }
  | { readonly op: 'renameDevice'; readonly name: string }
  /**
   * Waits for a change that needs a passkey, which the person makes in the web client: `device` is removed, or a
   * passkey or paper key changes.
   */
  | {
      readonly op: 'accountChange';
      readonly change: 'device' | 'passkeys';
      readonly device?: string;
    };

/** Requests of `rockpool export` and `rockpool import`. The agent keeps the state of each for its connection. */
export type ArchiveRequest =
  /** Begins an export. Returns about how many bytes it has. */
  | { readonly op: 'export' }
  /** Begins the next file of the export. Returns its path, or null after the last one. */
  | { readonly op: 'exportFile' }
  /** Gets the next slice of that file, which is empty at its end. */
  | { readonly op: 'exportSlice' }
  /** Names files to import. Several requests may follow each other. */
  | {
      readonly op: 'importFiles';
      readonly files: readonly { readonly path: string; readonly size: number }[];
    }
  /** Imports the files that were named. The agent reads slices of them as if they were one file. */
  | { readonly op: 'import' };

export type Request =
  | ArchiveRequest
  | ChangeRequest
  | { readonly op: 'pools' }
  /** Tests the network and the connections. */
  | { readonly op: 'check' }
  | { readonly op: 'pool'; readonly choice: string }
  | { readonly op: 'say'; readonly pool: string; readonly text: string }
  | {
      readonly op: 'offer';
      readonly pool: string;
      readonly name: string;
      readonly size: number;
      readonly mediaType: string;
      /** Make a new offer even if this device already offers the same file. */
      readonly again?: boolean;
    }
  /** Waits until a recipient's device, or this one of the person, has all of each file. */
  | {
      readonly op: 'delivery';
      readonly pool: string;
      readonly entries: readonly string[];
      readonly device?: string;
    }
  /** Waits until this device of the person has the texts in "My devices". */
  | { readonly op: 'textDelivery'; readonly device: string }
  /** Gets the next file that no command has saved. `wait`: if there is none, wait until somebody offers one. */
  | { readonly op: 'next'; readonly pool?: string; readonly wait: boolean }
  | {
      readonly op: 'slice';
      readonly pool: string;
      readonly entry: string;
      readonly offset: number;
      readonly length: number;
    }
  | { readonly op: 'saved'; readonly pool: string; readonly entry: string };

/** Sent instead of a slice if the command cannot read the offered file any more. */
export type ReadFailure = { readonly op: 'broken' };

export type Answer =
  | { readonly type: 'event'; readonly event: AgentProgress }
  /** Requests a slice of the offered file. */
  | { readonly type: 'read'; readonly offset: number; readonly length: number }
  | { readonly type: 'done'; readonly value: unknown }
  | { readonly type: 'error'; readonly failure: Failure };

/** The progress of a file that is sent to other devices or received by this one. */
export interface AgentProgress {
  readonly entry: string;
  readonly name: string;
  readonly size: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
  /** Other devices that have the whole file. For a file that is sent, only the recipients' devices count. */
  readonly devices: number;
  /** Devices that are online and could receive or send the file. */
  readonly online: number;
  /** If no recipient is online: names of some recipients; empty if nobody else is in the pool. */
  readonly awaited?: readonly string[];
}

type Fields = Readonly<Record<string, unknown>>;
type Check = (value: unknown) => boolean;

const textUpTo = (charactersMax: number) => (value: unknown) =>
  typeof value === 'string' && value.length <= charactersMax;
const count = (max: number) => (value: unknown) =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value <= max;
const isBoolean = (value: unknown) => typeof value === 'boolean';
const id = textUpTo(ID_CHARACTERS_MAX);
const oneOf =
  (...words: readonly string[]) =>
  (value: unknown) =>
    words.some((word) => word === value);
const arrayOf = (check: Check, max: number) => (value: unknown) =>
  Array.isArray(value) && value.length <= max && value.every(check);

function isArchivedFile(value: unknown): boolean {
  const { path, size, ...rest } = fieldsOf(value) ?? {};
  const hasOthers = Object.keys(rest).length > 0;
  return !hasOthers && textUpTo(PATH_CHARACTERS_MAX)(path) && count(FILE_BYTES_MAX)(size);
}

/** The fields of each request except `v` and `op`. A `?` marks an optional field. */
const REQUESTS: Readonly<
  Record<Request['op'] | ReadFailure['op'], Readonly<Record<string, Check>>>
> = {
  pools: {},
  check: {},
  pool: { choice: textUpTo(CHOICE_CHARACTERS_MAX) },
  say: { pool: id, text: textUpTo(MESSAGE_TEXT_BYTES_MAX) },
  offer: {
    pool: id,
    name: textUpTo(FILE_NAME_BYTES_MAX),
    size: count(FILE_BYTES_MAX),
    mediaType: textUpTo(MEDIA_TYPE_BYTES_MAX),
    'again?': isBoolean,
  },
  delivery: { pool: id, entries: arrayOf(id, DELIVERIES_MAX), 'device?': id },
  textDelivery: { device: id },
  next: { 'pool?': id, wait: isBoolean },
  slice: {
    pool: id,
    entry: id,
    offset: count(FILE_BYTES_MAX),
    length: count(SLICE_BYTES_MAX),
  },
  saved: { pool: id, entry: id },
  members: { pool: id },
  newPool: { name: textUpTo(POOL_NAME_BYTES_MAX) },
  join: { invite: textUpTo(LINK_CHARACTERS_MAX) },
  renamePool: { pool: id, name: textUpTo(POOL_NAME_BYTES_MAX) },
  invite: { pool: id, uses: count(INVITE_USES_MAX) },
  withdraw: { pool: id, invite: id },
  role: { pool: id, user: id, role: oneOf('owner', 'member') },
  endMembership: { pool: id, user: id },
  keep: { pool: id, isKept: isBoolean },
  hasServerAnchor: {},
  addServerAnchor: { pool: id },
  export: {},
  exportFile: {},
  exportSlice: {},
  importFiles: { files: arrayOf(isArchivedFile, IMPORTED_PATHS_MAX) },
  import: {},
  account: {},
  renameDevice: { name: textUpTo(FULL_NAME_BYTES_MAX) },
  accountChange: { change: oneOf('device', 'passkeys'), 'device?': id },
  broken: {},
};

export function requestMessage(request: Request | ReadFailure): unknown {
  return { v: CONTROL_VERSION, ...request };
}

export function answerMessage(answer: Answer): unknown {
  return { v: CONTROL_VERSION, ...answer };
}

/** Undefined if the value is not a valid request of this version. Never throws. */
export function readRequest(value: unknown): Request | ReadFailure | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined) return undefined;
  const { v, op, ...rest } = fields;
  if (v !== CONTROL_VERSION) return undefined;
  const known = typeof op === 'string' && Object.hasOwn(REQUESTS, op) ? op : undefined;
  if (known === undefined || !hasFields(rest, REQUESTS[known as Request['op']])) return undefined;
  return { op: known, ...rest } as Request | ReadFailure;
}

/** Undefined if the value is not a valid answer of this version. Never throws. */
export function readAnswer(value: unknown): Answer | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined || fields['v'] !== CONTROL_VERSION) return undefined;
  const { v: _, type, ...rest } = fields;
  const isValid =
    (type === 'event' && fieldsOf(rest['event']) !== undefined) ||
    (type === 'read' &&
      count(FILE_BYTES_MAX)(rest['offset']) &&
      count(SLICE_BYTES_MAX)(rest['length'])) ||
    type === 'done' ||
    (type === 'error' && isFailure(rest['failure']));
  return isValid ? ({ type, ...rest } as Answer) : undefined;
}

function isFailure(value: unknown): boolean {
  const failure = fieldsOf(value);
  return ['code', 'message', 'remedy'].every((name) => typeof failure?.[name] === 'string');
}

function hasFields(fields: Fields, checks: Readonly<Record<string, Check>>): boolean {
  const names = Object.keys(checks).map((name) => name.replace('?', ''));
  if (!Object.keys(fields).every((name) => names.includes(name))) return false;
  return Object.entries(checks).every(([name, check]) => {
    const value = fields[name.replace('?', '')];
    return name.endsWith('?') && value === undefined ? true : check(value);
  });
}

function fieldsOf(value: unknown): Fields | undefined {
  const object = typeof value === 'object' && value !== null && !Array.isArray(value);
  return object ? (value as Fields) : undefined;
}
