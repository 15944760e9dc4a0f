// The mailbox over HTTP in virtual time, with the faults that tests choose. The real server's code decides what it
// keeps and refuses. It has no rate limits, and checks no signature of a ticket.
//
// `npm test -- mailbox/contract` runs the same tests against this mailbox and the real one.

import {
  type Bytes,
  decodeCbor,
  encodeCbor,
  fromBase64url,
  type Schema,
  toHex,
} from '@rockpool/protocol';
import { MAILBOX_TICKET_LIFE_MS } from '@rockpool/protocol/limits';
import {
  BACKUP_PATH,
  BACKUP_REQUESTS,
  type BackupRequest,
  decodeMailboxTicket,
  encodeMailboxTicket,
  MAILBOX_REQUESTS,
  type MailboxRequest,
  type MailboxTicket,
  NamespaceLists,
} from '@rockpool/protocol/mailbox';
import { isPersonal } from '../../../server/src/mailbox/backup/usage.ts';
import { Refusal } from '../../../server/src/mailbox/refusal.ts';
import { BODY_BYTES_MAX, checkedBytes } from '../../../server/src/mailbox/requests.ts';
import type { HttpExchange, HttpPort, HttpRequest } from '../src/base/ports.ts';
import { MemoryBackups } from './mailbox/memory-backups.ts';
import { MemoryMail } from './mailbox/memory-mail.ts';
import type { MailboxDisk, StoreDeps, StoredItem } from './mailbox/store.ts';
import type { VirtualTime } from './virtual-time.ts';

export type { MailboxDisk, StoredItem };

type RequestName = keyof typeof BODY_BYTES_MAX;
type Answer = Awaited<HttpExchange['answer']>;

export class FakeMailbox {
  /** `none`: the cluster has no mailbox. `silent`: it takes requests and never answers. */
  state: 'none' | 'up' | 'down' | 'full' | 'silent' = 'none';
  fileBytesMax = 1e9;
  roundTripMs = 0;
  lists = new NamespaceLists();
  /** Changes or withholds an item that is read. */
  lie: (item: StoredItem) => readonly StoredItem[] = (item) => [item];
  /** Each request that has arrived, with its device (hex). */
  readonly requests: { readonly name: string; readonly device: string; readonly body: Bytes }[] =
    [];
  /** Those of a server without settings. A test may change them at any time. */
  readonly quotas = { quotaBytes: 20e9, poolBytes: 10e9, accountBytes: 5e9 };
  /** No device may send a request that every mailbox refuses, so that fails the test. */
  throwsAtBadRequests = true;
  readonly #store: MemoryMail | MemoryBackups;
  readonly #time: VirtualTime;
  /** Each answers a `wait` if one of its namespaces has changed. */
  readonly #waiting = new Set<() => void>();

  /** It has its own state, disk and requests. With the state `none`, the mailbox is a released one. */
  readonly backup: FakeMailbox;
  readonly #isBackup: boolean;

  constructor(time: VirtualTime, isBackup = false) {
    this.#time = time;
    this.#isBackup = isBackup;
    this.backup = isBackup ? this : new FakeMailbox(time, true);
    if (isBackup) this.state = 'up';
    let id = 1;
    const deps: StoreDeps = {
      quotas: this.quotas,
      nowMs: () => time.nowMs(),
      // Versions are sums of ids, which a counter would make equal. This is the generator of Park and Miller.
      newId: () => {
        id = (id * 48_271) % 2_147_483_647;
        return id;
      },
      lie: (item) => this.lie(item),
    };
    this.#store = isBackup ? new MemoryBackups(deps) : new MemoryMail(deps);
  }

  /** It never changes afterwards, so it is also a backup. */
  get disk(): MailboxDisk {
    const { items, ...rest } = this.#store.disk;
    return { items: items.filter(({ endMs }) => endMs > this.#time.nowMs()), ...rest };
  }

  /** Of a backup: the objects whose names fit are gone. */
  lose(isLost: (name: string) => boolean): void {
    (this.#store as MemoryBackups).restart(isLost);
  }

  /** Without a backup, it is emptied. */
  restore(disk: MailboxDisk = { items: [], switches: new Map() }): void {
    this.#store.restore(disk);
    this.#endWaits();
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
    if (result instanceof Promise) void result.then(answer);
    else if (result !== undefined) answer(result);
    return () => {};
  }

  /** A status, an answer, a promise of either, or for `wait` the request itself. */
  #answerTo(request: HttpRequest): number | object | undefined {
    const { path, body, authorization } = request;
    if (this.state === 'silent') return undefined;
    if (this.state === 'down') return 502;
    if (this.state === 'none') return body === undefined ? 204 : 404;
    if (body === undefined) return this.#info();
    if (!this.#isBackup && path.startsWith(BACKUP_PATH)) {
      this.backup.fileBytesMax = this.fileBytesMax;
      return this.backup.#answerTo(request);
    }
    const ticket = this.#validTicket(fromBase64url(authorization?.split(' ')[1] ?? ''));
    if (ticket === undefined) return 401;
    const name = path.split('/').at(-1) as RequestName;
    if (ticket.list && name !== 'wait') return 401;
    try {
      const asked = this.#decode(name, body);
      this.requests.push({ name, device: toHex(ticket.device), body });
      if (name === 'wait') return asked;
      this.#admit(name, asked, ticket);
      const answer = this.#store.answer(name as never, asked as never, ticket);
      if (name !== 'look' && name !== 'read') this.#endWaits();
      return answer instanceof Promise ? answer.catch(statusOf) : answer;
    } catch (error) {
      return statusOf(error);
    }
  }

  #decode(name: RequestName, body: Bytes): object {
    const requests = { ...MAILBOX_REQUESTS, ...(this.#isBackup && BACKUP_REQUESTS) };
    try {
      if (body.length > BODY_BYTES_MAX[name]) throw new Refusal('tooLarge');
      const read = decodeCbor(body, requests[name]?.request as Schema<object>, body.length);
      if (!read.ok) throw Object.assign(new Refusal('malformed'), { cause: read.detail });
      if (name === 'put') checkedBytes((read.value as BackupRequest<'put'>).items, Infinity);
      return read.value;
    } catch (cause) {
      throw this.throwsAtBadRequests
        ? new Error(`a device has sent a bad ${name}`, { cause })
        : cause;
    }
  }

  #admit(name: RequestName, asked: object, { pool, user, owner }: MailboxTicket): void {
    const { items = [], parts = [] } = asked as Partial<
      BackupRequest<'put'> & BackupRequest<'drop'>
    >;
    const isOther = (id: Bytes) => toHex(id) !== toHex(user);
    const needsOwner =
      name === 'drop'
        ? parts.some(({ account }) => isOther(account))
        : ['switch', 'limit', 'undo'].includes(name);
    checkedBytes(items, this.fileBytesMax);
    if ((needsOwner && !owner) || (items.some(isPersonal) && isOther(pool)))
      throw new Refusal('forbidden');
    if (this.state === 'full' && !items.every(isPersonal)) throw new Refusal('full');
  }

  #info(): object {
    const used = (it: FakeMailbox) => {
      const share = it.state === 'full' ? 1 : it.#store.usedBytes / it.quotas.quotaBytes;
      return { usedPercent: Math.min(100, Math.floor(100 * share)) };
    };
    const { backup, fileBytesMax } = this;
    const up = Number(backup.state !== 'down');
    return {
      fileBytesMax,
      ...used(this),
      ...(backup.state !== 'none' && { backup: { ...used(backup), up } }),
    };
  }

  #validTicket(bytes: Bytes | undefined): MailboxTicket | undefined {
    const { ticket } = (bytes && decodeMailboxTicket(bytes)) ?? {};
    return ticket && ticket.expiry > this.#time.nowMs() ? ticket : undefined;
  }

  /** Returns a function that ends the waiting. */
  #wait(
    { boxes: namespaces, waitMs, list }: MailboxRequest<'wait'>,
    answer: (value: object) => void,
  ): () => void {
    const named = namespaces.map(({ ticket, cursor }, place) => ({
      place,
      cursor,
      ticket: this.#validTicket(ticket),
    }));
    const waited = list && named[0]?.ticket ? this.lists.resolve(named[0].ticket, list) : named;
    if (waited === undefined) {
      answer({ changed: [], listed: 0 });
      return () => {};
    }
    const hasChanged = ({ ticket, cursor }: (typeof named)[number]) =>
      ticket === undefined || (this.#store as MemoryMail).hasChanged(ticket, cursor);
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

  #endWaits(): void {
    for (const check of [...this.#waiting]) check();
  }
}

function statusOf(error: unknown): number {
  if (error instanceof Refusal) return error.status;
  throw error;
}
