// The mailbox of the fake cluster (BOX-1 to BOX-4), with the faults of a real or a hostile one. Its tickets have no signature.
// A second instance inside it keeps the backups (BKP-1 to BKP-6).

import {
  type Bytes,
  decodeCbor,
  encodeCbor,
  fromBase64url,
  type Shape,
  toHex,
} from '@rockpool/protocol';
import {
  BACKUP_PERSON_BYTES_MAX,
  BACKUP_PERSON_STREAMS_MAX,
  BACKUP_UNDO_MS,
  MAILBOX_ITEM_SPAN_MAX,
  MAILBOX_PUT_BYTES_MAX,
  MAILBOX_READ_BYTES_MAX,
  MAILBOX_TICKET_LIFE_MS,
} from '@rockpool/protocol/limits';
import {
  BACKUP_PATH,
  BACKUP_REQUESTS,
  type BackupRequest,
  BoxLists,
  decodeMailboxTicket,
  encodeMailboxTicket,
  MAILBOX_REQUESTS,
  type MailboxAnswer,
  type MailboxPart,
  type MailboxRequest,
  type MailboxRequestName,
  type MailboxTicket,
  mergeRanges,
} from '@rockpool/protocol/mailbox';
import type { HttpExchange, HttpPort, HttpRequest } from '../src/base/ports.ts';
import type { NewItem } from '../src/features/mailbox/box.ts';
import type { VirtualTime } from './virtual-time.ts';

export interface StoredItem extends NewItem {
  /** In a backup: it was dropped or replaced, and is kept until `endMs` for an `undo`. */
  readonly isDeleted?: boolean;
  /** Hex. */
  readonly pool: string;
  readonly account: Bytes;
  readonly endMs: number;
  readonly version: number;
}

/** All that the mailbox has on its disk. */
export interface MailboxDisk {
  readonly items: readonly StoredItem[];
  /** By pool (hex). */
  readonly switches: ReadonlyMap<string, NonNullable<MailboxAnswer<'look'>['switch']>>;
}

type Answer = Awaited<HttpExchange['answer']>;

export class FakeMailbox {
  /** `none`: the cluster has no mailbox. `silent`: it takes requests and never answers. */
  state: 'none' | 'up' | 'down' | 'full' | 'silent' = 'none';
  fileBytesMax = 1e9;
  roundTripMs = 0;
  /** A released mailbox has none. */
  lists: BoxLists | undefined = new BoxLists();
  /** Changes or withholds an item that is read. */
  lie: (item: StoredItem) => readonly StoredItem[] = (item) => [item];
  /** Each request that has arrived, with its device (hex). */
  readonly requests: { readonly name: string; readonly device: string; readonly body: Bytes }[] =
    [];
  #disk: MailboxDisk = { items: [], switches: new Map() };
  #version = 0;
  readonly #time: VirtualTime;
  /** By pool and device: what its last `look` has seen. */
  readonly #looks = new Map<string, { cursor: string; versions: Map<string, number> }>();
  /** Each answers a `wait` if one of its boxes has changed. */
  readonly #waiting = new Set<() => void>();

  /** It has its own state, disk and requests. With the state `none`, the mailbox is a released one. */
  readonly backup: FakeMailbox;
  readonly #isBackup: boolean;
  /** By pool (hex). */
  readonly #limits = new Map<string, Omit<BackupRequest<'limit'>, 'v'>>();

  constructor(time: VirtualTime, isBackup = false) {
    this.#time = time;
    this.#isBackup = isBackup;
    this.backup = isBackup ? this : new FakeMailbox(time, true);
    if (isBackup) this.state = 'up';
  }

  /** It never changes afterwards, so it is also a backup. */
  get disk(): MailboxDisk {
    const { items, switches } = this.#disk;
    return { items: items.filter(({ endMs }) => endMs > this.#time.nowMs()), switches };
  }

  /** Without a backup, it is emptied. */
  restore(disk: MailboxDisk = { items: [], switches: new Map() }): void {
    this.#change({
      ...disk,
      items: disk.items.map((item) => ({ ...item, version: ++this.#version })),
    });
  }

  ticket(ticket: Omit<MailboxTicket, 'v' | 'expiry'>): Bytes {
    const expiry = Math.floor(this.#time.nowMs()) + MAILBOX_TICKET_LIFE_MS;
    return encodeMailboxTicket({ v: 1, ...ticket, expiry }, () => new Uint8Array(64));
  }

  /** `isReachable` is asked when a request is sent, and when its answer comes. */
  port(isReachable = () => true): HttpPort {
    return {
      send: (request) => {
        const { promise: answer, resolve } = Promise.withResolvers<Answer>();
        const ends = [this.#time.after(request.timeoutMs, () => finish(undefined))];
        const finish = (result: Answer) => {
          for (const end of ends) end();
          resolve(isReachable() ? result : undefined);
        };
        const later = (run: () => void) => ends.push(this.#time.after(this.roundTripMs / 2, run));
        later(() => {
          if (!isReachable()) finish(undefined);
          else ends.push(this.#handle(request, (result) => later(() => finish(result))));
        });
        return { answer, cancel: () => finish(undefined) };
      },
    };
  }

  /** Returns a function that ends the work on the request. */
  #handle(request: HttpRequest, send: (answer: Answer) => void): () => void {
    const answer = (value: number | object) =>
      send(
        typeof value === 'number'
          ? { status: value, body: new Uint8Array(0) }
          : { status: 200, body: encodeCbor({ v: 1, ...value }) },
      );
    const result = this.#answerTo(request);
    if (typeof result === 'object' && 'waitMs' in result)
      return this.#wait(result as MailboxRequest<'wait'>, answer);
    if (result !== undefined) answer(result);
    return () => {};
  }

  /** A status, an answer, or for `wait` the request itself. */
  #answerTo(request: HttpRequest): number | object | undefined {
    const { path, body, authorization } = request;
    if (this.state === 'silent') return undefined;
    if (this.state === 'down') return 502;
    if (this.state === 'none') return body === undefined ? 204 : 404;
    if (body === undefined) return this.#info();
    if (!this.#isBackup && path.startsWith(BACKUP_PATH)) return this.backup.#answerTo(request);
    const ticket = this.#validTicket(fromBase64url(authorization?.split(' ')[1] ?? ''));
    if (ticket === undefined) return 401;
    const name = path.split('/').at(-1) as MailboxRequestName;
    const requests = { ...MAILBOX_REQUESTS, ...(this.#isBackup && BACKUP_REQUESTS) };
    const read = decodeCbor(
      body,
      requests[name].request as Shape<never>,
      2 * MAILBOX_PUT_BYTES_MAX,
    );
    if (!read.ok) throw new Error(`a malformed ${name}: ${read.detail}`);
    this.requests.push({ name, device: toHex(ticket.device), body });
    return name === 'wait' ? read.value : this.#answers[name](read.value, ticket);
  }

  #info(): object {
    const used = ({ state }: FakeMailbox) => ({ usedPercent: state === 'full' ? 100 : 0 });
    const { backup, fileBytesMax } = this;
    const up = Number(backup.state !== 'down');
    return {
      fileBytesMax,
      ...used(this),
      ...(backup.state !== 'none' && { backup: { ...used(backup), up } }),
    };
  }

  /** The items on the disk once these are deleted. */
  #without(isGone: (item: StoredItem) => boolean): readonly StoredItem[] {
    return this.disk.items.flatMap((item) => {
      if (item.isDeleted || !isGone(item)) return [item];
      const endMs = this.#time.nowMs() + BACKUP_UNDO_MS;
      return this.#isBackup && item.kind !== 'values' ? [{ ...item, isDeleted: true, endMs }] : [];
    });
  }

  #validTicket(bytes: Bytes | undefined): MailboxTicket | undefined {
    const { ticket } = (bytes && decodeMailboxTicket(bytes)) ?? {};
    return ticket && ticket.expiry > this.#time.nowMs() ? ticket : undefined;
  }

  readonly #answers = {
    look: ({ cursor, kinds }: Partial<BackupRequest<'look'>>, ticket: MailboxTicket) => {
      const listed = this.#visibleTo(ticket).filter(
        (it) => kinds?.some((kind) => kind === it.kind) ?? true,
      );
      const streams = [...Map.groupBy(listed, streamOf).values()].flatMap((items) => {
        const ranges = mergeRanges(items.map(({ from, to }) => [from, to]));
        const version = items.reduce((sum, item) => sum + item.version, 0);
        const writtenMs = Math.max(...items.map((it) => it.writtenMs ?? 0)) || undefined;
        return items
          .slice(0, 1)
          .map(({ account, kind, name }) => ({ account, kind, name, ranges, version, writtenMs }));
      });
      const now = {
        cursor: toHex(this.#cursorOf(ticket)),
        versions: new Map(streams.map((it) => [streamOf(it), it.version])),
      };
      const lookKey = toHex(ticket.pool) + toHex(ticket.device) + kinds;
      const before = this.#looks.get(lookKey);
      this.#looks.set(lookKey, now);
      const isPartial =
        cursor &&
        before?.cursor === toHex(cursor) &&
        [...before.versions.keys()].every((it) => now.versions.has(it));
      return {
        cursor: this.#cursorOf(ticket),
        whole: isPartial ? 0 : 1,
        streams: streams.filter(
          (it) => !isPartial || before.versions.get(streamOf(it)) !== it.version,
        ),
        switch: this.#disk.switches.get(toHex(ticket.pool)),
        limit: this.#limits.get(toHex(ticket.pool)),
      };
    },
    read: ({ parts }: MailboxRequest<'read'>, ticket: MailboxTicket) => {
      const byStream = Map.groupBy(this.#visibleTo(ticket), streamOf);
      const all = parts.flatMap((part, place) => {
        const items = (byStream.get(streamOf(part)) ?? []).filter((item) => overlaps(item, part));
        return items
          .sort((a, b) => a.from - b.from)
          .flatMap(this.lie)
          .map(({ from, to, data }) => [place, from, to, data] as const);
      });
      let bytes = 0;
      const items = all.filter(([, , , data]) => {
        bytes += data.length;
        return bytes <= MAILBOX_READ_BYTES_MAX;
      });
      return { items, more: Number(items.length < all.length) };
    },
    put: ({ items }: { items: readonly NewItem[] }, { pool, user: account }: MailboxTicket) => {
      if (items.reduce((sum, { data }) => sum + data.length, 0) > MAILBOX_PUT_BYTES_MAX)
        throw new Error('a put is too large');
      if (items.some(({ from, to }) => to <= from || to - from > MAILBOX_ITEM_SPAN_MAX))
        throw new Error('an item has a wrong range');
      if (this.#disk.switches.get(toHex(pool))?.on === 0) return 409;
      const personal = items.filter(({ kind }) => kind === 'person' || kind === 'values');
      if (personal.length > 0 && toHex(pool) !== toHex(account)) return 403;
      if (this.state === 'full' && personal.length < items.length) return 507;
      const added = items.map((item) => ({
        ...item,
        pool: toHex(pool),
        account,
        endMs: this.#time.nowMs() + (item.lifeMs ?? Infinity),
        version: ++this.#version,
      }));
      const replaces = (item: StoredItem, old: StoredItem) =>
        item.from <= old.from &&
        old.to <= item.to &&
        item.pool === old.pool &&
        streamOf(item) === streamOf(old);
      this.#change({
        items: [...this.#without((old) => added.some((it) => replaces(it, old))), ...added],
      });
      return {};
    },
    drop: ({ parts }: MailboxRequest<'drop'>, ticket: MailboxTicket) => {
      if (ticket.owner === 0 && parts.some(({ account }) => toHex(account) !== toHex(ticket.user)))
        return 403;
      const dropped = this.#visibleTo(ticket).filter((item) =>
        parts.some((it) => streamOf(it) === streamOf(item) && overlaps(item, it)),
      );
      this.#change({ items: this.#without((item) => dropped.includes(item)) });
      return {};
    },
    switch: ({ on, setting }: MailboxRequest<'switch'>, { pool, owner }: MailboxTicket) => {
      if (owner === 0) return 403;
      const endMs = on === 1 ? Infinity : this.#time.nowMs() + BACKUP_UNDO_MS;
      const items = this.disk.items.flatMap((item) => {
        if (item.pool !== toHex(pool) || item.isDeleted) return [item];
        return this.#isBackup ? [{ ...item, endMs }] : on === 1 ? [item] : [];
      });
      this.#change({
        items,
        switches: new Map(this.#disk.switches).set(toHex(pool), { on, setting }),
      });
      return {};
    },
    limit: ({ keptMs, beforeMs }: BackupRequest<'limit'>, { pool, owner }: MailboxTicket) => {
      if (owner === 0) return 403;
      this.#limits.set(toHex(pool), { keptMs, beforeMs });
      return {};
    },
    undo: (_: object, { pool, owner }: MailboxTicket) => {
      if (owner === 0) return 403;
      const undone = (it: StoredItem) =>
        it.isDeleted && it.pool === toHex(pool) ? { ...it, isDeleted: false, endMs: Infinity } : it;
      this.#change({ items: this.disk.items.map(undone) });
      return {};
    },
    people: ({ users }: BackupRequest<'people'>) => ({
      people: users.flatMap((user) =>
        this.#visibleTo({ pool: user, user })
          .filter((it) => it.kind === 'person' && it.to === 1)
          .slice(-BACKUP_PERSON_STREAMS_MAX)
          .filter(({ data }) => data.length <= BACKUP_PERSON_BYTES_MAX)
          .map(({ data }) => [user, data])
          .reverse(),
      ),
    }),
  };

  /** Returns a function that ends the waiting. */
  #wait(
    { boxes, waitMs, list }: MailboxRequest<'wait'>,
    answer: (value: object) => void,
  ): () => void {
    const named = boxes.map(({ ticket, cursor }, place) => ({
      place,
      cursor,
      ticket: this.#validTicket(ticket),
    }));
    const waited = list && named[0]?.ticket ? this.lists?.resolve(named[0].ticket, list) : named;
    if (waited === undefined) {
      answer(this.lists ? { changed: [], listed: 0 } : { changed: [0] });
      return () => {};
    }
    const hasChanged = ({ ticket, cursor }: (typeof named)[number]) => {
      if (ticket === undefined) return true;
      if (cursor !== undefined) return toHex(cursor) !== toHex(this.#cursorOf(ticket));
      return this.#visibleTo(ticket).length > 0 || this.#disk.switches.has(toHex(ticket.pool));
    };
    const check = (isOver = false) => {
      const changed = waited.filter(hasChanged).map(({ place }) => place);
      if (changed.length === 0 && !isOver) return;
      end();
      answer({ changed, ...(list && { listed: 1 }) });
    };
    const cancel = this.#time.after(waitMs, () => check(true));
    const end = () => {
      cancel();
      this.#waiting.delete(check);
    };
    this.#waiting.add(check);
    check();
    return end;
  }

  #visibleTo({ pool, user }: Pick<MailboxTicket, 'pool' | 'user'>): readonly StoredItem[] {
    const id = toHex(pool);
    if (this.#isBackup && this.#disk.switches.get(id)?.on === 0) return [];
    const { keptMs = 0, beforeMs = 0 } = this.#limits.get(id) ?? {};
    const sinceMs = Math.max(beforeMs, keptMs && this.#time.nowMs() - keptMs);
    const isListed = ({ isDeleted, writtenMs = Infinity }: StoredItem) =>
      !isDeleted && writtenMs >= sinceMs;
    const mayRead = ({ reader, account }: StoredItem) =>
      reader === undefined || [reader, account].map(toHex).includes(toHex(user));
    return this.disk.items.filter((item) => item.pool === id && isListed(item) && mayRead(item));
  }

  #cursorOf(ticket: MailboxTicket): Bytes {
    const items = this.#visibleTo(ticket);
    const setting = this.#disk.switches.get(toHex(ticket.pool))?.setting.subarray(-8) ?? 0;
    return encodeCbor([
      items.length,
      items.reduce((sum, { version }) => sum + version, 0),
      setting,
    ]);
  }

  #change(changed: Partial<MailboxDisk>): void {
    this.#disk = { ...this.#disk, ...changed };
    for (const check of [...this.#waiting]) check();
  }
}

function streamOf({ account, kind, name }: Pick<StoredItem, 'account' | 'kind' | 'name'>): string {
  return `${toHex(account)}/${kind}/${toHex(name)}`;
}

function overlaps(item: StoredItem, { from, to }: MailboxPart): boolean {
  return item.from < to && from < item.to;
}
