// Feeds messages and events to one command: first the stored messages, then new events from that moment on. The command
// asks for each page, so that a slow reader does not fill the socket's buffer.

import type { ClientView, Id } from '@rockpool/client-core';
import type { SchemaType } from '@rockpool/protocol';
import { map, uint } from '@rockpool/protocol/schema';
import { eventOf } from '../../agent/event-of.ts';
import {
  findMessage,
  isBlocked,
  isPresent,
  listMessages,
  type Source,
  searchMessages,
} from '../../agent/find-messages.ts';
import type { PoolEvent } from '../../agent/pool-events.ts';
import { allPools } from '../../agent/pool-facts.ts';
import type { Update } from '../../agent/report-entries.ts';
import type { RequestContext } from '../../agent/request.ts';
import { anyId, flag, typedText } from '../../agent/request.ts';
import { UpdateDelay } from '../../agent/update-delay.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { followUpdates, RELATIONS_WAIT_MS } from './follow-updates.ts';

/** A page of this size fits into one frame. A larger event is sent on a page of its own. */
const PAGE_BYTES_MAX = 128 * 1024;
/** At most this many events are buffered for a command that reads slowly. */
const UNREAD_EVENTS_MAX = 200_000;
const WORDS_CHARACTERS_MAX = 1024;

export const feedSchema = map(
  /** With `follow`, the feed continues with new events after the stored messages. */
  { follow: flag },
  /**
   * `after` is the id of the message after which the feed begins. `words` selects the stored messages that contain
   * those words, and `last` limits the stored messages to the newest N.
   */
  {
    pool: anyId,
    chats: flag,
    sinceMs: uint(),
    after: anyId,
    last: uint(),
    words: typedText(WORDS_CHARACTERS_MAX),
  },
);
export type FeedOptions = SchemaType<typeof feedSchema>;

export class EventFeed {
  readonly #context: RequestContext;
  readonly #options: FeedOptions;
  /** These updates are sent next. The array is in reverse order, so `pop` gives the next update. */
  #sending: Update[] = [];
  #unread: Update[] = [];
  /**
   * The ids of the listed stored messages prevent duplicates: a message that arrives during a search can be both a
   * search result and an update.
   */
  #listed: ReadonlySet<Id> = new Set();
  #hasLost = false;
  #wake = () => {};

  private constructor(context: RequestContext, options: FeedOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Lists stored messages and follows new events starting from the same view, so that no message is missed or repeated. */
  static async open(context: RequestContext, options: FeedOptions) {
    const { rockpool, gone } = context;
    const feed = new EventFeed(context, options);
    const source = { rockpool, view: rockpool.view(), gone };
    if (options.follow) feed.#follow(source);
    const stored = await storedMessages(source, options);
    feed.#listed = new Set(stored.map(({ entry }) => entry.id));
    feed.#sending = stored.map((found): Update => ({ kind: 'entry', ...found })).reverse();
    return feed;
  }

  /**
   * Returns the next events, or an empty page at the end of a feed without `follow`. Rejects with EVENTS_LOST if events
   * were dropped.
   */
  async nextPage(): Promise<readonly PoolEvent[]> {
    const { gone, events } = this.#context;
    const isWanted = (update: Update) => !this.#wasListed(update);
    while (this.#sending.length === 0 && this.#options.follow) {
      gone.throwIfAborted();
      if (this.#unread.length === 0) {
        if (this.#hasLost) throw new AgentError('EVENTS_LOST');
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
      this.#sending = this.#unread.filter(isWanted).reverse();
      this.#unread = [];
    }
    const page: PoolEvent[] = [];
    let bytes = 0;
    for (let update = this.#sending.at(-1); update !== undefined; update = this.#sending.at(-1)) {
      const event = eventOf(update, events);
      bytes += Buffer.byteLength(JSON.stringify(event));
      if (bytes > PAGE_BYTES_MAX && page.length > 0) break;
      page.push(event);
      this.#sending.pop();
    }
    return page;
  }

  #add(updates: readonly Update[]): void {
    for (const each of updates) {
      this.#hasLost ||= this.#unread.length === UNREAD_EVENTS_MAX;
      if (!this.#hasLost) this.#unread.push(each);
    }
    this.#wake();
  }

  #wasListed({ kind, entry }: Update): boolean {
    return kind === 'entry' && entry.kind !== 'retracted' && this.#listed.has(entry.id);
  }

  #follow({ view }: Source): void {
    const { rockpool, clock, gone, log } = this.#context;
    const onView = (now: ClientView, updates: readonly Update[]) => {
      const due = delay.add(
        now,
        updates.filter((it) => !isBlocked(it)),
      );
      if (due.length === 0) return;
      clock.after(RELATIONS_WAIT_MS, () =>
        this.#add(due.map((it) => withRelations(it, rockpool.view()))),
      );
    };
    const delay = new UpdateDelay(clock, () => onView(rockpool.view(), []));
    followUpdates(
      { ...this.#context, view },
      {
        ...this.#options,
        onView,
        onLateChanges: (updates) => this.#add(updates),
        onLost: (cause) => {
          log.warn('A change of an old message was not read.', cause);
          this.#hasLost = true;
          this.#wake();
        },
      },
    );
    gone.addEventListener('abort', () => {
      delay.stop();
      this.#wake();
    });
  }
}

/**
 * Adds the relations that arrived just after a message, such as its reply reference and mentions. Edits and reactions
 * are excluded, because they are reported as separate events.
 */
function withRelations(update: Update, view: ClientView): Update {
  const { kind, pool, entry } = update;
  if (kind !== 'entry' || (entry.kind !== 'text' && entry.kind !== 'file')) return update;
  const entries = allPools(view).find(({ id }) => id === pool.id)?.entries;
  const now = entries?.findLast(({ id }) => id === entry.id);
  if (now?.kind !== entry.kind) return update;
  const added = Object.entries(now).filter(([name]) => !['versions', 'reactions'].includes(name));
  const { replyTo, mentions } = now;
  const notes = { ...(replyTo && { replyTo }), ...(mentions && { mentions }) };
  return { kind, pool, entry: { ...Object.fromEntries(added), ...entry, ...notes } };
}

async function storedMessages(source: Source, { pool, sinceMs, after, last, words }: FeedOptions) {
  const start = after === undefined ? after : await findMessage(source, { message: after });
  const range = { pool, sinceMs: start?.entry.timeMs ?? sinceMs, last };
  const all = await (words === undefined
    ? listMessages(source, range)
    : searchMessages(source, words, range));
  const from = all.findIndex(({ entry }) => entry.id === start?.entry.id) + 1;
  const present = all.slice(from).filter(isPresent);
  return present.slice(Math.max(0, present.length - (last ?? present.length)));
}
