// What a person's devices share about one pool.

import {
  array,
  type Bytes,
  bytes,
  FULL_NAME_BYTES_MAX,
  fromHex,
  lines,
  MESSAGE_TEXT_BYTES_MAX,
  map,
  oneOf,
  type Ref,
  type ShapeType,
  slotOf,
  text,
  toHex,
  tuple,
  uint,
} from '@rockpool/protocol';
import { WHISPER_KEY_BYTES } from '@rockpool/protocol/conversation';
import {
  type NotifyLevel,
  notifyLevelShape,
  type QuietHours,
  quietHoursShape,
} from '@rockpool/protocol/push';
import { wasSent } from '../features/own-devices/sent-draft.ts';
import type { SharedValues } from '../identity/values/shared-values.ts';
import type { Ignored, PoolView } from '../view/client.ts';
import type { Entry, Id } from '../view/entries.ts';

/** Hex digits of a random id that are enough to tell it from the others of one person. */
const SHORT_ID_DIGITS = 16;
export const ENTRY_ID_BYTES_MAX = 200;
const listedShape = map({ name: text(FULL_NAME_BYTES_MAX) });
/** `after`: the version of the newest draft of another device that `device` knew. */
const draftShape = map({ text: lines(MESSAGE_TEXT_BYTES_MAX), device: text(64), after: uint() });
/** `draft`: the version of the draft that answers the entry `to`. */
const replyShape = map({ to: text(ENTRY_ID_BYTES_MAX), draft: uint() });
const ignoredShape = oneOf('muted', 'blocked');
const whisperKeyShape = bytes(WHISPER_KEY_BYTES);
const bitShape = oneOf(0, 1);
/** So many fit into a value. Further ones stay unread on the other devices. */
const READ_RUNS_MAX = 300;
const readRunsShape = array(tuple(text(128), uint(), uint()), READ_RUNS_MAX);

type ReadRuns = readonly (readonly [logKey: string, from: number, to: number])[];

type Draft = ShapeType<typeof draftShape> & { readonly version: number };

/** The pools that the person's devices have listed. */
export function listedPools(values: SharedValues): readonly Ref[] {
  return values.keys('pool').flatMap((key) => {
    const id = fromHex(key);
    const isListed = id?.length === 32 && values.get('pool', key, listedShape) !== undefined;
    return isListed ? [[slotOf(id), id] as const] : [];
  });
}

export function quietHoursOf(values: SharedValues): QuietHours | undefined {
  return values.get('quiet', 'hours', quietHoursShape);
}

export function sharesSeen(values: SharedValues): boolean {
  return values.get('privacy', 'seen', bitShape) === 1;
}

export function setSharesSeen(values: SharedValues, isShared: boolean): Promise<void> {
  return values.set('privacy', 'seen', isShared ? 1 : 0);
}

export class PoolValues {
  readonly #values: SharedValues;
  readonly #pool: string;
  readonly #marks: string;
  readonly #device: string;
  #lastDraft: Draft | undefined;

  constructor(values: SharedValues, pool: Ref, device: Uint8Array) {
    this.#values = values;
    this.#device = toHex(device);
    this.#pool = toHex(pool[1]);
    this.#marks = `read.${this.#pool.slice(0, SHORT_ID_DIGITS)}`;
    this.#lastDraft = this.#readDraft();
  }

  /** Whether one of these values is about this pool. */
  isAmong(section: string, keys: readonly string[]): boolean {
    return section === this.#marks || keys.some((key) => key.startsWith(this.#pool));
  }

  /** The name under which another device knows the pool. */
  get listedName(): string | undefined {
    return this.#values.get('pool', this.#pool, listedShape)?.name || undefined;
  }

  /** Puts the pool on the person's list, or takes it off. */
  async list(isMember: boolean, name = this.listedName ?? ''): Promise<void> {
    const listed = this.#values.get('pool', this.#pool, listedShape);
    if (listed?.name === (isMember ? name : undefined)) return;
    await this.#values.set('pool', this.#pool, isMember ? { name } : undefined);
  }

  /** The draft, unless it is among these entries of the pool. */
  draft(entries: readonly Entry[]): Pick<PoolView, 'draft' | 'draftReplyTo'> {
    const draft = this.#readDraft();
    if (!draft?.text || wasSent(draft.text, draft.version, entries)) return {};
    const reply = this.#values.get('draft', `${this.#pool}.reply`, replyShape);
    // Released devices change the text alone.
    const isOfDraft = reply !== undefined && reply.draft === draft.version;
    return { draft: draft.text, ...(isOfDraft && { draftReplyTo: reply.to }) };
  }

  /**
   * Empties the draft if one of these entries is the message that was sent from it. Otherwise the draft would come back when
   * that message is edited or deleted. Its version grows by one only, which lets any newer draft win.
   */
  async endSentDraft(entries: readonly Entry[]): Promise<void> {
    const draft = this.#readDraft();
    if (!draft?.text || !wasSent(draft.text, draft.version, entries)) return;
    const { version, ...value } = draft;
    await this.#values.raise('draft', this.#pool, version + 1, { ...value, text: '' });
  }

  async setDraft(text: string, replyTo?: Id): Promise<void> {
    const before = this.#readDraft();
    const after = (before?.device === this.#device ? before.after : before?.version) ?? 0;
    const writes = [this.#values.set('draft', this.#pool, { text, device: this.#device, after })];
    if (text !== '' && replyTo !== undefined) {
      const reply = { to: replyTo, draft: this.#values.version('draft', this.#pool) };
      writes.push(this.#values.set('draft', `${this.#pool}.reply`, reply));
    }
    await Promise.all(writes);
  }

  /** To be called after each change. The draft of this device, if another one has just replaced it without knowing it. */
  takeOverwrittenDraft(): string | undefined {
    const [before, now] = [this.#lastDraft, this.#readDraft()];
    this.#lastDraft = now;
    if (before?.device !== this.#device || now === undefined || now.device === this.#device)
      return undefined;
    return now.after < before.version && !now.text.includes(before.text) ? before.text : undefined;
  }

  #readDraft(): Draft | undefined {
    const draft = this.#values.get('draft', this.#pool, draftShape);
    return draft && { ...draft, version: this.#values.version('draft', this.#pool) };
  }

  /** Whether the person's always-on devices take part in the pool. */
  get isKept(): boolean {
    return this.#values.get('keep', this.#pool, bitShape) !== 0;
  }

  setKept(isKept: boolean): Promise<void> {
    return this.#values.set('keep', this.#pool, isKept ? 1 : 0);
  }

  /** The users (hex) that the person muted or blocked. */
  ignored(): ReadonlyMap<string, Ignored> {
    const prefix = `${this.#pool}.`;
    const ignored = new Map<string, Ignored>();
    for (const key of this.#values.keys('ignored').toSorted()) {
      const how = key.startsWith(prefix) && this.#values.get('ignored', key, ignoredShape);
      if (how) ignored.set(key.slice(prefix.length), how);
    }
    return ignored;
  }

  setIgnored(user: string, how: Ignored | undefined): Promise<void> {
    return this.#values.set('ignored', `${this.#pool}.${user}`, how);
  }

  isReportDismissed(id: string): boolean {
    return this.#values.get('report', `${this.#pool}.${id}`, bitShape) === 1;
  }

  dismissReport(id: string): Promise<void> {
    return this.#values.set('report', `${this.#pool}.${id}`, 1);
  }

  /** Undefined unless the person has chosen one. */
  get notifyLevel(): NotifyLevel | undefined {
    return this.#values.get('notify', this.#pool, notifyLevelShape);
  }

  setNotifyLevel(level: NotifyLevel | undefined): Promise<void> {
    return this.#values.set('notify', this.#pool, level);
  }

  get quietHours(): QuietHours | undefined {
    return quietHoursOf(this.#values);
  }

  get sharesSeen(): boolean {
    return sharesSeen(this.#values);
  }

  /** The key of the whisper with this record id (hex), if a device of the person has opened it. */
  whisperKey(id: string): Bytes | undefined {
    return this.#values.get('whisper', this.#whisperName(id), whisperKeyShape);
  }

  async shareWhisperKey(id: string, key: Bytes): Promise<void> {
    if (!this.whisperKey(id)) await this.#values.set('whisper', this.#whisperName(id), key);
  }

  #whisperName(id: string): string {
    return `${this.#pool}.${id.slice(0, 2 * SHORT_ID_DIGITS)}`;
  }

  /** The newest version among the level, the quiet hours and the ignored people. */
  get wishesVersion(): number {
    const values = this.#values;
    const ignored = values.keys('ignored').filter((key) => key.startsWith(this.#pool));
    return Math.max(
      values.version('notify', this.#pool),
      values.version('quiet', 'hours'),
      ...ignored.map((key) => values.version('ignored', key)),
    );
  }

  /** How many records of a log the person has read. The mark is the version of its value, so it cannot go back. */
  readLength(logKey: string): number {
    return this.#values.version(this.#marks, markKey(logKey));
  }

  markRead(logKey: string, length: number): Promise<void> {
    return this.#values.raise(this.#marks, markKey(logKey), length);
  }

  /** What the person has read beyond the marks. Each device has a value of its own, so that none replaces another's. */
  readRuns(): ReadRuns {
    const keys = this.#values.keys('shown').filter((key) => key.startsWith(this.#pool));
    return keys.flatMap((key) => this.#values.get('shown', key, readRunsShape) ?? []);
  }

  async setReadRuns(runs: ReadRuns): Promise<void> {
    const key = `${this.#pool}.${this.#device.slice(0, SHORT_ID_DIGITS)}`;
    if (runs.length === 0 && !this.#values.get('shown', key, readRunsShape)) return;
    await this.#values.set('shown', key, runs.length > 0 ? runs.slice(-READ_RUNS_MAX) : undefined);
  }
}

/** With the device, because a member could choose the incarnation of another one's log. */
function markKey(logKey: string): string {
  return logKey
    .split('/')
    .map((id) => id.slice(0, SHORT_ID_DIGITS))
    .join('.');
}
