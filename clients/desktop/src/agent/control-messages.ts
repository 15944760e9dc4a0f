// Adds the version to the messages of the control socket, and checks those that arrive.

import {
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  INVITE_USES_MAX,
  MEDIA_TYPE_BYTES_MAX,
  MESSAGE_TEXT_BYTES_MAX,
  POOL_NAME_BYTES_MAX,
} from '@rockpool/protocol';
import { FOLDER_WRITERS_MAX } from '@rockpool/protocol/live';
import {
  type Answer,
  DELIVERIES_MAX,
  ID_CHARACTERS_MAX,
  IMPORTED_PATHS_MAX,
  type ReadFailure,
  type Request,
  SAVED_PATH_CHARACTERS_MAX,
} from '../control/messages.ts';
import { FILE_ACTIONS, FILE_LISTS } from '../features/files/file-types.ts';
import { limitsShape, NO_LIMITS } from '../features/limits/limit-settings.ts';
import { FOLDER_ACTIONS } from '../features/shared-folders/folder-rows.ts';
import { SLICE_BYTES_MAX } from '../platform/frames.ts';
import { RECORD_BYTES_MAX } from '../platform/originals/original.ts';

const CONTROL_VERSION = 1;
/** The engine says what is an emoji. */
const EMOJI_CHARACTERS_MAX = 256;
const PATH_CHARACTERS_MAX = 1024;
/** A pool is chosen by its name or id, or the beginning of one of them. An id has 64 characters. */
const CHOICE_CHARACTERS_MAX = POOL_NAME_BYTES_MAX;
const LINK_CHARACTERS_MAX = 8_192;

type Fields = Readonly<Record<string, unknown>>;
type Check = (value: unknown) => boolean;

const textUpTo = (charactersMax: number) => (value: unknown) =>
  typeof value === 'string' && value.length <= charactersMax;
const count = (max: number) => (value: unknown) =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value <= max;
const anyCount = count(Number.MAX_SAFE_INTEGER);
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

/** The engine checks the rest. */
const trackWith = (numbers: readonly string[]) => (value: unknown) => {
  const checks = Object.fromEntries(numbers.map((name) => [name, anyCount]));
  const all = { ...checks, codec: id, 'description?': textUpTo(LINK_CHARACTERS_MAX) };
  return firstWrong(fieldsOf(value) ?? {}, all) === undefined;
};

const MESSAGE_CHOICE = { message: id, 'pool?': id };
const ADDRESSING = { pool: id, 'replyTo?': id, 'whisperTo?': id };
const OFFER = {
  ...ADDRESSING,
  name: textUpTo(FILE_NAME_BYTES_MAX),
  mediaType: textUpTo(MEDIA_TYPE_BYTES_MAX),
  'again?': isBoolean,
};

/** The fields of each request except `v` and `op`. A `?` marks an optional field. */
const REQUESTS: Readonly<
  Record<Request['op'] | ReadFailure['op'], Readonly<Record<string, Check>>>
> = {
  pools: {},
  check: {},
  window: { 'fragment?': textUpTo(LINK_CHARACTERS_MAX) },
  windowOpened: {},
  quit: {},
  pool: { choice: textUpTo(CHOICE_CHARACTERS_MAX) },
  say: { ...ADDRESSING, text: textUpTo(MESSAGE_TEXT_BYTES_MAX) },
  feed: {
    'pool?': id,
    'sinceMs?': anyCount,
    'after?': id,
    'last?': anyCount,
    follow: isBoolean,
  },
  feedPage: {},
  message: MESSAGE_CHOICE,
  retract: MESSAGE_CHOICE,
  edit: { ...MESSAGE_CHOICE, text: textUpTo(MESSAGE_TEXT_BYTES_MAX) },
  react: { ...MESSAGE_CHOICE, emoji: textUpTo(EMOJI_CHARACTERS_MAX), isOn: isBoolean },
  file: MESSAGE_CHOICE,
  offer: { ...OFFER, size: count(FILE_BYTES_MAX) },
  offerPipe: OFFER,
  offerOriginal: { ...OFFER, recordBytes: count(RECORD_BYTES_MAX), isInPlace: isBoolean },
  list: { of: oneOf(...FILE_LISTS), 'pool?': id },
  listPage: {},
  findFile: { choice: textUpTo(PATH_CHARACTERS_MAX), 'pool?': id },
  changeFile: { action: oneOf(...FILE_ACTIONS), pool: id, entry: id },
  ownPool: {},
  folders: {
    action: oneOf(...FOLDER_ACTIONS),
    'folder?': textUpTo(SAVED_PATH_CHARACTERS_MAX),
    'path?': textUpTo(SAVED_PATH_CHARACTERS_MAX),
    'pool?': id,
    'name?': textUpTo(PATH_CHARACTERS_MAX),
    'writers?': arrayOf(textUpTo(CHOICE_CHARACTERS_MAX), FOLDER_WRITERS_MAX),
    'isReadOnly?': isBoolean,
    'isOnDemand?': isBoolean,
    'binBytes?': anyCount,
    'version?': anyCount,
    'timeMs?': anyCount,
    'isDryRun?': isBoolean,
    'how?': oneOf('fetch', 'delete'),
    'wait?': isBoolean,
  },
  link: { pool: id, entry: id, lifeMs: anyCount, isOnce: isBoolean },
  unlink: { id },
  cache: {
    'pool?': id,
    'limitBytes?': anyCount,
    'askAboveBytes?': (value) => value === null || anyCount(value),
    'freeBytes?': anyCount,
  },
  delivery: { pool: id, entries: arrayOf(id, DELIVERIES_MAX), 'device?': id },
  textDelivery: { device: id },
  next: { 'pool?': id, wait: isBoolean, 'isOnce?': isBoolean },
  slice: {
    pool: id,
    entry: id,
    offset: count(FILE_BYTES_MAX),
    length: count(SLICE_BYTES_MAX),
    'isEarly?': isBoolean,
  },
  saved: {
    pool: id,
    entry: id,
    'path?': textUpTo(SAVED_PATH_CHARACTERS_MAX),
    'isOnlyNoted?': isBoolean,
  },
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
  dismiss: { pool: id, user: id },
  relaying: { 'bytesPerDay?': anyCount },
  broadcast: {
    pool: id,
    'title?': textUpTo(PATH_CHARACTERS_MAX),
    'relays?': oneOf('members', 'owners', 'nobody'),
    'isRecorded?': isBoolean,
    isClosed: isBoolean,
    'audio?': trackWith(['sampleRate', 'channels']),
    'video?': trackWith(['width', 'height']),
  },
  broadcastChunk: {
    track: oneOf('audio', 'video'),
    isKey: isBoolean,
    timestampUs: anyCount,
    bytes: count(SLICE_BYTES_MAX),
  },
  broadcastNews: {},
  broadcastAdmit: { device: id, isAdmitted: isBoolean },
  broadcastEnd: {},
  limits: {
    changes: (value) => !!fieldsOf(value) && !limitsShape({ ...NO_LIMITS, ...fieldsOf(value) }),
  },
  nearby: { 'directory?': (value) => value === null || textUpTo(SAVED_PATH_CHARACTERS_MAX)(value) },
  nearbyProve: { challenge: id },
  nearbyCheck: { challenge: id, proof: textUpTo(PATH_CHARACTERS_MAX) },
  export: {},
  exportFile: {},
  exportSlice: {},
  importFiles: { files: arrayOf(isArchivedFile, IMPORTED_PATHS_MAX) },
  import: {},
  account: {},
  status: {},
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
  if (known === undefined) return undefined;
  if (firstWrong(rest, REQUESTS[known as Request['op']]) !== undefined) return undefined;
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

/** The first field of a request that the agent would refuse. */
export function wrongField({ op, ...fields }: Request): string | undefined {
  return firstWrong(fields, REQUESTS[op]);
}

function firstWrong(fields: Fields, checks: Readonly<Record<string, Check>>): string | undefined {
  const names = Object.keys(checks).map((name) => name.replace('?', ''));
  const unknown = Object.keys(fields).find((name) => !names.includes(name));
  const [wrong] =
    Object.entries(checks).find(([name, check]) => {
      const value = fields[name.replace('?', '')];
      return !((name.endsWith('?') && value === undefined) || check(value));
    }) ?? [];
  return unknown ?? wrong?.replace('?', '');
}

function fieldsOf(value: unknown): Fields | undefined {
  const object = typeof value === 'object' && value !== null && !Array.isArray(value);
  return object ? (value as Fields) : undefined;
}
