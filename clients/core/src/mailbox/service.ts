// Connects this device to the servers' mailbox: finds out whether a mailbox exists, gets access tickets for it from a
// node, and runs one long poll (`wait`) for changes in all pools.

import {
  type Bytes,
  decodeKnownFields,
  encodeCbor,
  equalBytes,
  equalRefs,
  type Ref,
  type Schema,
  toBase64url,
  toHex,
} from '@rockpool/protocol';
import {
  MAILBOX_ANSWER_BYTES_MAX,
  MAILBOX_TICKETS_MAX,
  MAILBOX_WAIT_MAX_MS,
  WATCHED_POOLS_MAX,
} from '@rockpool/protocol/limits';
import {
  BACKUP_PATH,
  BACKUP_REQUESTS,
  type BackupAnswer,
  type BackupRequest,
  type BackupRequestName,
  MAILBOX_PATH,
  MAILBOX_REQUESTS,
  type MailboxAnswer,
  type MailboxRequest,
  type MailboxRequestName,
  mailboxInfoSchema,
} from '@rockpool/protocol/mailbox';
import type { HttpExchange, HttpRequest } from '../base/ports.ts';
import { reuseIfSameFields } from '../base/reuse-if-equal.ts';
import type { Scope } from '../base/scope.ts';
import type { AccountContext } from '../identity/context.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import type { MailboxOffer } from '../view/mailbox.ts';
import {
  ANSWER_CONTAINERS_MAX,
  INFO_RENEWAL_MS,
  REQUEST_TIMEOUT_MS,
  TICKET_RENEWAL_MS,
  TRANSFER_TIMEOUT_MS,
  UPLOAD_BYTES_PER_MS_MIN,
  WAIT_PAUSE_MS,
} from './limits.ts';
import { NamespaceList, NO_CURSOR } from './namespace-list.ts';
import { Scheduler } from './scheduler.ts';
import { NotNow, Task } from './task.ts';
import { type PoolCounts, UploadCounts } from './upload-counts.ts';

interface Deps extends Pick<AccountContext, 'platform' | 'session' | 'account' | 'chains'> {
  readonly openPools: ReadonlyMap<string, OpenPool>;
  readonly pools: { readonly size: number };
  readonly sleep: { outdate(pool: string): void };
  connectedPool(pool: Ref): object | undefined;
  changed(): void;
}

/** What the mailbox service needs to know about a pool. */
export interface Watched {
  readonly ref: Ref;
  readonly isMember: boolean;
  /** This is true if the pool's namespace must be listed even though the long poll may report no change. */
  readonly needsListing: boolean;
  /**
   * This is true if the pool is queued to open and will then need a listing, so its ticket is requested together with
   * those of other pools.
   */
  readonly isUnopened?: boolean;
  readonly cursor: Bytes | undefined;
  list(): Promise<void>;
}

interface Ticketed {
  readonly pool: Watched;
  readonly id: string;
  readonly ticket: Bytes;
}

/**
 * With up to this many pools, the long poll uses one access ticket per pool instead of one for all. A listing needs the
 * pool's own ticket, so having it already saves a round trip.
 */
const FEW_POOLS_MAX = 16;
/** The ticket that covers all pools is requested at most this often, because a new device adds its pools one by one. */
const LIST_PAUSE_MS = 2_000;
/** Concurrent listings are limited, because a listing may open its pool. */
const LISTINGS_AT_ONCE = 16;

const TIMEOUTS_MS: Partial<Record<MailboxRequestName | BackupRequestName, number>> = {
  read: TRANSFER_TIMEOUT_MS,
  wait: MAILBOX_WAIT_MAX_MS + REQUEST_TIMEOUT_MS,
};
/** [BKP-3] A backup answers with this HTTP status if more space on the server would not help. */
const AT_LIMIT = 422;
const REFUSALS: Readonly<Record<number, NotNow['reason']>> = {
  409: 'off',
  [AT_LIMIT]: 'full',
  429: 'later',
  507: 'full',
};

export class MailboxService {
  /** `none` means that the servers have no mailbox. The value is undefined until the servers have answered. */
  offer: MailboxOffer | 'none' | undefined;
  /** [BOX-7] This is true if the chains have been read since this device last connected to a node. */
  hasReadChains = false;
  /** The pools (hex) whose backups have hit a fixed limit, so that more space on the server would not help. */
  readonly backupsAtLimit = new Set<string>();
  readonly engine: Deps;
  readonly scheduler: Scheduler;
  readonly #scope: Scope;
  readonly #pools = new Set<Watched>();
  readonly #counts = new Map<string, PoolCounts>();
  readonly #watching: Task;
  readonly #exchanges = new Set<HttpExchange>();
  /** The map's keys are pool ids in hex. A pool in which the node finds no membership has an empty ticket. */
  #tickets = new Map<string, { readonly sinceMs: number; readonly bytes: Promise<Bytes> }>();
  #infoMs = Number.NEGATIVE_INFINITY;
  #longPoll: HttpExchange | undefined;
  /** Maps each pool (hex) in the current long poll to its cursor. Undefined means that the poll must be restarted. */
  #waitedFor: Map<string, Bytes> | undefined;
  #list: NamespaceList | undefined;
  #unansweredInARow = 0;
  #hasReadPools = false;

  constructor(engine: Deps, scope: Scope) {
    this.scheduler = new Scheduler(engine.openPools, engine.pools);
    this.engine = engine;
    this.#scope = scope;
    this.#watching = new Task(scope, () => this.#watch());
    scope.own(this);
  }

  /** Returns whether records and files may be fetched. The requests may still fail. */
  get isUsable(): boolean {
    return typeof this.offer === 'object' && this.#hasReadPools && this.engine.session.online;
  }

  /** Returns false if this device will never use a mailbox. */
  get mayExist(): boolean {
    const engine = this.engine;
    return this.offer !== 'none' && !!engine.platform.http && !isTemporaryDevice(engine);
  }

  get isDown(): boolean {
    return this.offer === 'none' || this.offer?.isDown === true;
  }

  get hasBackup(): boolean {
    return typeof this.offer === 'object' && this.offer.hasBackup === true;
  }

  /**
   * Returns the counts that limit how often the same item is uploaded to a namespace. They outlive the open pool,
   * because each lost item wakes a sleeping pool, which would otherwise start counting from zero.
   */
  countsOf(namespace: string): PoolCounts {
    const create = () => new UploadCounts(this.engine.platform.clock);
    const counts = this.#counts.get(namespace) ?? { records: create(), files: create() };
    this.#counts.set(namespace, counts);
    return counts;
  }

  add(pool: Watched): void {
    this.#pools.add(pool);
    const waited = this.#waitedFor?.get(toHex(pool.ref[1]));
    const isCovered = waited && !pool.needsListing && equalBytes(waited, pool.cursor ?? NO_CURSOR);
    if (!isCovered) this.watchAgain();
  }

  remove(pool: Watched): void {
    this.#pools.delete(pool);
  }

  onOnline(): void {
    // Pending requests are cancelled, because the machine that received them may have died together with the node.
    this.stop();
    for (const it of this.scheduler.scheduled) it.onOnline?.();
    this.hasReadChains = false;
    this.#hasReadPools = false;
    this.#infoMs = Number.NEGATIVE_INFINITY;
    this.#dropTickets();
    this.#unansweredInARow = 0;
    this.watchAgain();
  }

  /** Enables fetching, which waits for the pools' chains, because they show who was removed while offline. */
  onPoolsRead(): void {
    this.#hasReadPools = true;
    this.#notifyServiceChanged();
  }

  onMembersRead(): void {
    this.hasReadChains = true;
    this.#notifyServiceChanged();
  }

  #notifyServiceChanged(): void {
    for (const it of this.scheduler.scheduled) it.onServiceChanged();
  }

  /** Call this when a pool needs a listing. */
  watchAgain(): void {
    this.#waitedFor = undefined;
    this.#cancel(this.#longPoll);
    void this.#watching.run();
  }

  /** Call this when the person's role has changed, because the ticket names the role. */
  renewTicket(pool: Ref): void {
    const id = toHex(pool[1]);
    this.#tickets.delete(id);
    if (!this.#list?.ids.includes(id)) this.#list?.asked.delete(id);
    if (!this.#waitedFor?.has(id)) this.watchAgain();
  }

  stop(): void {
    for (const exchange of this.#exchanges) this.#cancel(exchange);
  }

  /** Throws `NotNow` unless the mailbox has carried out the request. */
  async ask<Name extends Exclude<MailboxRequestName, 'wait'>>(
    pool: Ref,
    name: Name,
    request: MailboxRequest<Name>,
  ): Promise<MailboxAnswer<Name>> {
    const [ticket] = await this.#ticketsFor([pool]);
    if (!ticket?.length) throw new NotNow('later');
    const answer = await this.#post(name, request, ticket);
    if (answer === undefined) throw new NotNow('later');
    return answer;
  }

  /** Works like `ask`, but for the pool's backup. The backup can fail on its own, so a failure says nothing about the mailbox. */
  async askBackup<Name extends BackupRequestName>(
    pool: Ref,
    name: Name,
    request: BackupRequest<Name>,
  ): Promise<BackupAnswer<Name>> {
    // The tickets of all open pools are requested together, because all open pools list their backups at the same time.
    const open = this.#tickets.has(toHex(pool[1])) ? [] : [...this.engine.openPools.values()];
    const others = open.filter((it) => it.isMember && !it.isPassive && it.id !== toHex(pool[1]));
    const [ticket] = await this.#ticketsFor([pool, ...others.map(({ ref }) => ref)]);
    if (!ticket?.length) throw new NotNow('later');
    const schema = BACKUP_REQUESTS[name].answer as Schema<BackupAnswer<Name>>;
    const answer = await this.#exchange([BACKUP_PATH, name], request as object, ticket, schema);
    if (answer?.value !== undefined) return answer.value;
    if (answer?.status === 401 || answer?.status === 403) this.#dropTickets();
    if (answer?.status === 404) this.#infoMs = Number.NEGATIVE_INFINITY;
    if (answer?.status === AT_LIMIT) this.backupsAtLimit.add(toHex(pool[1]));
    if (answer?.status === 507) this.backupsAtLimit.delete(toHex(pool[1]));
    throw new NotNow(answer ? (REFUSALS[answer.status ?? 0] ?? 'down') : 'later');
  }

  /** Resolves once it is known whether these servers have a mailbox. */
  async readInfo(): Promise<void> {
    const { platform } = this.engine;
    const isFresh = platform.clock.nowMs() < this.#infoMs + INFO_RENEWAL_MS;
    if (isFresh || platform.http === undefined || isTemporaryDevice(this.engine)) return;
    const answer = await this.#send({ path: MAILBOX_PATH, timeoutMs: REQUEST_TIMEOUT_MS }).answer;
    if (answer === undefined || answer.status === 429 || answer.status >= 500) {
      // An error status shows that a mailbox exists: the reverse proxy sends one if it is configured but not running.
      if (answer !== undefined) this.offer ??= { fileBytesMax: 0, usedPercent: 0 };
      throw this.#failed(answer?.status);
    }
    // Servers without a mailbox answer with no content, and a reverse proxy may answer with a page or with 404.
    const info = decodeKnownFields(answer.body, mailboxInfoSchema, MAILBOX_ANSWER_BYTES_MAX);
    this.#infoMs = platform.clock.nowMs();
    if (!info.ok) this.#setOffer('none');
    else
      this.#setOffer({
        fileBytesMax: info.value.fileBytesMax,
        usedPercent: info.value.usedPercent,
        ...(info.value.backup && { hasBackup: true }),
      });
  }

  /** Runs one round, which lists the pools that need a listing, or else waits for changes. */
  async #watch(): Promise<void> {
    const { session, platform } = this.engine;
    if (!session.online) return;
    this.#askForTicketsEarly();
    await this.readInfo();
    // This does not wait until the pools' chains are refreshed, because they are needed only to process a listing.
    if (typeof this.offer !== 'object') return this.#watching.runAfter(INFO_RENEWAL_MS);
    const startMs = platform.clock.nowMs();
    this.#waitedFor = new Map();
    const all = this.#memberPools();
    const hasList = all.size > FEW_POOLS_MAX;
    // The pool "My devices" is about to list its backup, so its ticket is fetched in the same request.
    const isOwn = ({ ref }: Watched) =>
      this.hasBackup && this.engine.openPools.get(toHex(ref[1]))?.isOwn;
    const namespaces = await this.#withTickets(
      [...all.values()].filter((it) => !hasList || it.needsListing || isOwn(it)),
    );
    const due = namespaces.filter(({ pool }) => pool.needsListing).map(({ id }) => id);
    if (due.length > 0) await this.#listPools(due);
    else
      await this.#listPools(
        await (hasList ? this.#waitForList(all) : this.#waitForEach(namespaces)),
      );
    const pauseMs = hasList || namespaces.length > 0 ? WAIT_PAUSE_MS : TICKET_RENEWAL_MS;
    this.#watching.runAfter(Math.max(0, startMs + pauseMs - platform.clock.nowMs()));
  }

  /** After connecting, requests the access tickets in parallel with `readInfo`, which saves a round trip. */
  #askForTicketsEarly(): void {
    const { openPools } = this.engine;
    if (this.#infoMs > -Infinity || !this.mayExist) return;
    const all = [...this.#memberPools()];
    const due = all.filter(([id]) => all.length <= FEW_POOLS_MAX || openPools.has(id));
    // A failure is ignored: servers without a mailbox refuse, and any code that needs a ticket asks again.
    this.#ticketsFor(due.map(([, { ref }]) => ref)).catch(() => {});
  }

  /**
   * Returns the pools of which this person is a member, keyed by pool id (hex). If a pool was added twice, the later
   * object is used.
   */
  #memberPools(): Map<string, Watched> {
    const members = [...this.#pools].filter(({ isMember }) => isMember);
    const byId = new Map(members.map((pool) => [toHex(pool.ref[1]), pool]));
    return new Map([...byId].slice(0, WATCHED_POOLS_MAX));
  }

  /** A pool whose listing fails does not delay the other pools. */
  async #listPools(ids: readonly string[]): Promise<void> {
    const listings: Promise<void>[] = [];
    for (const group of groupsOf(ids, LISTINGS_AT_ONCE)) {
      const poolsIn = (all: Map<string, Watched>) => group.flatMap((id) => all.get(id) ?? []);
      // One request fetches the tickets for the whole group. The pools are looked up again afterwards, because a pool
      // may have been opened or closed meanwhile.
      await this.#withTickets(poolsIn(this.#memberPools()));
      if (this.#scope.isClosed) break;
      listings.push(...poolsIn(this.#memberPools()).map((pool) => pool.list()));
      await Promise.allSettled(listings);
    }
    await Promise.all(listings);
  }

  /** Resolves with the ids (hex) of the pools whose namespaces have changed. */
  async #waitForList(all: Map<string, Watched>): Promise<readonly string[]> {
    const { session, platform } = this.engine;
    const nowMs = platform.clock.nowMs();
    const ageMs = Math.abs(nowMs - (this.#list?.sinceMs ?? -Infinity));
    const isWhole = [...all.keys()].every((id) => this.#list?.asked.has(id));
    if (this.#list === undefined || !isWhole || ageMs >= TICKET_RENEWAL_MS) {
      if (ageMs < LIST_PAUSE_MS) return [];
      const pools = [...all.values()].map(({ ref }) => ref);
      const answer = await session.request({ type: 'listTicket', pools });
      if (answer === 'offline' || !answer.ok || answer.value.type !== 'listTicket')
        throw new NotNow('later');
      this.#list = new NamespaceList(all, answer.value, nowMs);
    }
    const list = this.#list;
    const answer = await this.#wait(
      list.request(all),
      list.ids.flatMap((id) => all.get(id) ?? []),
    );
    if (answer === undefined) return [];
    list.isRemembered = answer.listed === 1;
    return list.ids.filter((_, at) => list.isRemembered && answer.changed.includes(at));
  }

  /**
   * Long-polls with one ticket per pool, and resolves with the ids of the changed pools. If the tickets do not fit into
   * one request, the surplus pools are checked first, with requests that return at once.
   */
  async #waitForEach(all: readonly Ticketed[]): Promise<readonly string[]> {
    const changed: string[] = [];
    for (const group of groupsOf(all, MAILBOX_TICKETS_MAX).toReversed()) {
      const namespaces = group.map(({ pool: { cursor }, ticket }) => ({
        ticket,
        ...(cursor && { cursor }),
      }));
      const isBrief = group[0] !== all[0] || changed.length > 0;
      const answer = await this.#wait(
        { boxes: namespaces },
        group.map(({ pool }) => pool),
        isBrief,
      );
      changed.push(...group.filter((_, at) => answer?.changed.includes(at)).map(({ id }) => id));
    }
    return changed;
  }

  async #wait(
    request: Omit<MailboxRequest<'wait'>, 'v' | 'waitMs'>,
    pools: readonly Watched[],
    isBrief = false,
  ) {
    const [first] = request.boxes;
    if (first === undefined || pools.length === 0 || this.#waitedFor === undefined)
      return undefined;
    for (const { ref, cursor = NO_CURSOR } of pools) this.#waitedFor.set(toHex(ref[1]), cursor);
    // After a failure the server is asked to answer at once, so that this device learns quickly that it is back.
    const waitMs = isBrief || this.isDown || this.#unansweredInARow > 0 ? 0 : MAILBOX_WAIT_MAX_MS;
    return this.#post('wait', { v: 1, ...request, waitMs }, first.ticket);
  }

  #dropTickets(): void {
    this.#tickets = new Map();
    this.#list = undefined;
  }

  /** Omits the pools in which the node finds no membership. */
  async #withTickets(pools: readonly Watched[]): Promise<readonly Ticketed[]> {
    const tickets = await this.#ticketsFor(pools.map(({ ref }) => ref));
    return pools.flatMap((pool, at) =>
      tickets[at]?.length ? [{ pool, id: toHex(pool.ref[1]), ticket: tickets[at] }] : [],
    );
  }

  #ticketsFor(pools: readonly Ref[]): Promise<readonly (Bytes | undefined)[]> {
    const { platform, session } = this.engine;
    const [tickets, nowMs] = [this.#tickets, platform.clock.nowMs()];
    const ticketOf = (pool: Ref) => tickets.get(toHex(pool[1]));
    const isLacking = (it: Ref) =>
      nowMs >= (ticketOf(it)?.sinceMs ?? -Infinity) + TICKET_RENEWAL_MS;
    const lacking = pools.filter(isLacking);
    for (const { ref, isUnopened } of lacking.length > 0 ? this.#pools : []) {
      const hasSpace = isUnopened && lacking.length < MAILBOX_TICKETS_MAX;
      if (hasSpace && isLacking(ref) && !lacking.some((it) => equalRefs(it, ref)))
        lacking.push(ref);
    }
    for (const due of groupsOf(lacking, MAILBOX_TICKETS_MAX)) {
      const answered = session.request({ type: 'tickets', pools: due }).then((answer) => {
        if (answer !== 'offline' && answer.ok && answer.value.type === 'tickets')
          return answer.value.tickets;
        for (const pool of due) tickets.delete(toHex(pool[1]));
        throw new NotNow('later');
      });
      for (const [at, pool] of due.entries()) {
        const bytes = answered.then((all) => all[at] ?? new Uint8Array(0));
        // The caller gets the failure for its own pools. Nobody awaits the ticket of an unopened pool yet, so the
        // rejection must be handled here.
        bytes.catch(() => {});
        tickets.set(toHex(pool[1]), { sinceMs: nowMs, bytes });
      }
    }
    return Promise.all(pools.map((pool) => ticketOf(pool)?.bytes));
  }

  /** Returns undefined if this device cancelled the request. */
  async #post<Name extends MailboxRequestName>(
    name: Name,
    request: MailboxRequest<Name>,
    ticket: Bytes,
  ): Promise<MailboxAnswer<Name> | undefined> {
    const schema = MAILBOX_REQUESTS[name].answer as Schema<MailboxAnswer<Name>>;
    const answer = await this.#exchange([MAILBOX_PATH, name], request as object, ticket, schema);
    if (answer === undefined) return undefined;
    if (answer.value === undefined) throw this.#failed(answer.status);
    this.#unansweredInARow = 0;
    this.#setDown(false);
    return answer.value;
  }

  async #exchange<Answer>(
    [path, name]: readonly [string, MailboxRequestName | BackupRequestName],
    request: object,
    ticket: Bytes,
    schema: Schema<Answer>,
  ) {
    const body = encodeCbor(request);
    const uploadMs = Math.ceil(body.length / UPLOAD_BYTES_PER_MS_MIN);
    const exchange = this.#send({
      path: `${path}/${name}`,
      body,
      authorization: `Ticket ${toBase64url(ticket)}`,
      timeoutMs: TIMEOUTS_MS[name] ?? Math.min(REQUEST_TIMEOUT_MS + uploadMs, TRANSFER_TIMEOUT_MS),
    });
    if (name === 'wait') this.#longPoll = exchange;
    this.#exchanges.add(exchange);
    const answer = await exchange.answer;
    if (!this.#exchanges.delete(exchange)) return undefined;
    const read =
      answer?.status === 200
        ? decodeKnownFields(answer.body, schema, MAILBOX_ANSWER_BYTES_MAX, ANSWER_CONTAINERS_MAX)
        : undefined;
    return { status: answer?.status, value: read?.ok ? read.value : undefined };
  }

  #send(request: Omit<HttpRequest, 'answerBytesMax'>): HttpExchange {
    const { http } = this.engine.platform;
    if (http === undefined || this.#scope.isClosed) throw new NotNow('later');
    return http.send({ ...request, answerBytesMax: MAILBOX_ANSWER_BYTES_MAX });
  }

  #cancel(exchange: HttpExchange | undefined): void {
    if (exchange !== undefined && this.#exchanges.delete(exchange)) exchange.cancel();
  }

  #failed(status: number | undefined): NotNow {
    const reason = REFUSALS[status ?? 0] ?? 'down';
    if (status === 401 || status === 403) this.#dropTickets();
    const mayRestart = status === undefined || status >= 500;
    // The mailbox's description is fetched again, because the mailbox may have been removed, or may come back with
    // other limits.
    if (status === 404 || status === 413 || (mayRestart && reason === 'down' && !this.hasBackup))
      this.#infoMs = Number.NEGATIVE_INFINITY;
    // The mailbox does not count as down after one unanswered request, which is normal on a phone, or while no node is
    // connected either, which means that this device is offline.
    const isCertain = status !== undefined || ++this.#unansweredInARow > 1;
    if (reason === 'down' && isCertain && this.engine.session.online) this.#setDown(true);
    return new NotNow(reason);
  }

  #setDown(isDown: boolean): void {
    if (typeof this.offer !== 'object' || isDown === this.isDown) return;
    const { isDown: _, ...offer } = this.offer;
    this.#setOffer({ ...offer, ...(isDown && { isDown }) });
  }

  #setOffer(offer: MailboxOffer | 'none'): void {
    const before = this.offer;
    const areObjects = typeof offer === 'object' && typeof before === 'object';
    this.offer = areObjects ? reuseIfSameFields(before, offer) : offer;
    if (this.offer === before) return;
    this.#notifyServiceChanged();
    this.engine.changed();
  }
}

function groupsOf<T>(all: readonly T[], size: number): readonly (readonly T[])[] {
  const length = Math.ceil(all.length / size);
  return Array.from({ length }, (_, at) => all.slice(at * size, (at + 1) * size));
}
