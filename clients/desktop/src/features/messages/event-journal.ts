// Stores the events that resuming programs have not read yet, as one `Note` per event. A `Note` has the id of its
// message but not the content, so the journal keeps nothing of a deleted or expired message.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Entry, Platform } from '@rockpool/client-core';
import type { SchemaType } from '@rockpool/protocol';
import { array, decodeCbor, encodeCbor, map, oneOf, tuple, uint } from '@rockpool/protocol';
import type { Update } from '../../agent/report-entries.ts';
import { anyId, NAME_CHARACTERS_MAX, typedText } from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';

const STATE_ROW = 'agent/readers';
const NOTE_PREFIX = 'agent/events/';
const ROW_BYTES_MAX = 65_536;
const READERS_MAX = 32;
/** A reader that is more than this many events behind loses the oldest events. */
const NOTES_MAX = 50_000;
/**
 * The journal also keeps this many events that all readers have read, because `missedSoFar` needs them to tell which
 * recent entries are known.
 */
const READ_NOTES_KEPT = 1_000;

const word = typedText(NAME_CHARACTERS_MAX);

const noteSchema = map(
  {
    v: oneOf(1),
    kind: oneOf('entry', 'received', 'edited', 'changed', 'reacted'),
    pool: anyId,
    entry: anyId,
    entryKind: word,
    timeMs: uint(),
    notedMs: uint(),
  },
  { event: word, userId: anyId, emoji: word, isOn: oneOf(0, 1) },
);
export type Note = SchemaType<typeof noteSchema>;

const stateSchema = map({
  v: oneOf(1),
  /** This is the position of the oldest stored event. Positions count from 0 and are never reused. */
  first: uint(),
  /**
   * The journal has dropped no event for an entry from this time on. So if such an entry has no event in the journal,
   * the entry was missed.
   */
  coversFromMs: uint(),
  /** Each pair has a reader's name and the position of the next event to read. The most recently opened reader is last. */
  readers: array(tuple(word, uint()), READERS_MAX),
});

type Store = Platform['store'];
type Rows = Parameters<Store['write']>[0];

export class EventJournal {
  readonly #store: Store;
  readonly #notesMax: number;
  readonly #queue = new SerialQueue();
  #first = 0;
  #coversFromMs = 0;
  #readers = new Map<string, number>();
  /**
   * The array has only events that are already on disk, so that no reader gets a position that a crash could reassign
   * to another event.
   */
  #notes: readonly (Note | undefined)[] = [];
  #grown = Promise.withResolvers<void>();

  private constructor(store: Store, notesMax: number) {
    this.#store = store;
    this.#notesMax = notesMax;
  }

  /** Loads the journal, and skips rows that cannot be decoded, such as rows written by a newer version. */
  static async load(store: Store, notesMax = NOTES_MAX): Promise<EventJournal> {
    const journal = new EventJournal(store, notesMax);
    const row = await store.get(STATE_ROW);
    const state = row && decodeCbor(row, stateSchema, ROW_BYTES_MAX);
    if (!state?.ok) return journal;
    journal.#first = state.value.first;
    journal.#coversFromMs = state.value.coversFromMs;
    journal.#readers = new Map(state.value.readers);
    journal.#notes = (await store.list(NOTE_PREFIX)).map(([, bytes]) => {
      const note = decodeCbor(bytes, noteSchema, ROW_BYTES_MAX);
      return note.ok ? note.value : undefined;
    });
    return journal;
  }

  get hasReaders(): boolean {
    return this.#readers.size > 0;
  }

  get #end(): number {
    return this.#first + this.#notes.length;
  }

  /**
   * Returns a predicate for entries that the engine stored but the journal did not record, which happens just before a
   * crash or under a release without the journal.
   */
  missedSoFar(): (entry: Entry) => boolean {
    const fromMs = this.#coversFromMs;
    const noted = new Set(this.#notes.map((it) => it?.kind === 'entry' && it.entryKind + it.entry));
    return ({ id, kind, timeMs }) => timeMs >= fromMs && !noted.has(kind + id);
  }

  /**
   * Registers a reader. A new reader begins with the next event that is added. `fromMs` must be later than all existing
   * entries.
   */
  open(name: string, fromMs: number): Promise<void> {
    return this.#queue.run(() => {
      if (!this.hasReaders) this.#coversFromMs = fromMs;
      const position = this.#readers.get(name) ?? this.#end;
      this.#readers.delete(name);
      this.#readers = new Map([...this.#readers, [name, position] as const].slice(-READERS_MAX));
      return this.#save([]);
    });
  }

  add(updates: readonly Update[], notedMs: number): Promise<void> {
    return this.#queue.run(() => this.#save(updates.map((it) => ({ ...noteOf(it), notedMs }))));
  }

  /** Records that the reader has handled all events before `position`. */
  advance(name: string, position: number): Promise<void> {
    return this.#queue.run(async () => {
      const before = this.#readers.get(name);
      if (before === undefined || position <= before) return;
      this.#readers.set(name, Math.min(position, this.#end));
      await this.#save([]);
    });
  }

  /**
   * Waits for the reader's next event, and does not advance the reader past that event. Rejects once with EVENTS_LOST
   * if unread events were dropped.
   */
  async next(name: string, isWanted: (pool: string) => boolean, gone: AbortSignal) {
    for (;;) {
      gone.throwIfAborted();
      const from = this.#readers.get(name);
      if (from === undefined) throw new AgentError('EVENTS_LOST');
      if (from < this.#first) {
        await this.advance(name, this.#first);
        throw new AgentError('EVENTS_LOST');
      }
      const [end, grown] = [this.#end, this.#grown.promise];
      for (let position = from; position < end; position += 1) {
        const note = this.#notes[position - this.#first];
        if (note !== undefined && isWanted(note.pool)) return { position, note };
      }
      await this.advance(name, end);
      await untilAborted(grown, gone);
    }
  }

  async #save(added: readonly Note[]): Promise<void> {
    const end = this.#end + added.length;
    const unread = Math.min(...this.#readers.values());
    const first = Math.max(this.#first, unread - READ_NOTES_KEPT, end - this.#notesMax);
    const isSame = first === this.#first && added.length === 0;
    const all = isSame ? this.#notes : [...this.#notes, ...added];
    const dropped = all.slice(0, first - this.#first);
    const coversFromMs = dropped.reduce(
      (fromMs, note) => Math.max(fromMs, (note?.timeMs ?? 0) + 1),
      this.#coversFromMs,
    );
    const rows: Rows = [
      ...added.map((note, at) => [keyOf(this.#end + at), encodeCbor(note)] as const),
      ...dropped.map((_, at) => [keyOf(this.#first + at), undefined] as const),
      [STATE_ROW, encodeCbor({ v: 1, first, coversFromMs, readers: [...this.#readers] })],
    ];
    await this.#store.write([...new Map(rows)]);
    this.#notes = isSame ? all : all.slice(dropped.length);
    [this.#first, this.#coversFromMs] = [first, coversFromMs];
    if (added.length === 0) return;
    this.#grown.resolve();
    this.#grown = Promise.withResolvers();
  }
}

function keyOf(position: number): string {
  return NOTE_PREFIX + position.toString(16).padStart(14, '0');
}

function noteOf(update: Update): Omit<Note, 'notedMs'> {
  const { kind, pool, entry } = update;
  return {
    ...{ v: 1, kind, pool: pool.id, entry: entry.id, entryKind: entry.kind, timeMs: entry.timeMs },
    ...(update.kind === 'changed' && { event: update.event }),
    ...(update.kind === 'reacted' && {
      userId: update.userId,
      emoji: update.emoji,
      isOn: update.isOn ? 1 : 0,
    }),
  };
}

async function untilAborted(promise: Promise<void>, signal: AbortSignal): Promise<void> {
  const aborted = Promise.withResolvers<void>();
  const onAbort = () => aborted.resolve();
  signal.addEventListener('abort', onAbort);
  if (!signal.aborted) await Promise.race([promise, aborted.promise]);
  signal.removeEventListener('abort', onAbort);
}
