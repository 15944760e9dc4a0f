// [BOX-2] [BOX-4] Serves the mailbox's requests over HTTP. Every check that does not need the body runs before the body
// is read.

import { randomUUID } from 'node:crypto';
import { stringify } from 'node:querystring';
import { decodeKnownFields, encodeCbor, fromBase64url, type Schema } from '@rockpool/protocol';
import { MAILBOX_TICKETS_MAX } from '@rockpool/protocol/limits';
import {
  BACKUP_PATH,
  BACKUP_REQUESTS,
  type BackupRequest,
  type BackupRequestName,
  MAILBOX_PATH,
  MAILBOX_REQUESTS,
  type MailboxAnswer,
  type MailboxRequest,
  type MailboxRequestName,
  type MailboxTicket,
  NamespaceLists,
} from '@rockpool/protocol/mailbox';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { RateLimitName, RateLimits } from '../limits/rate-limits.ts';
import {
  ERROR_HEADER,
  INSTANCE_HEADER,
  type MailboxHealth,
  VERSIONS_HEADER,
} from '../observability/service-health.ts';
import { acceptOnlyCbor } from '../push/cbor-routes.ts';
import { CBOR_TYPE } from '../push/signers.ts';
import type { Backups } from './backup/backups.ts';
import { MemoryBudget } from './memory-budget.ts';
import { DISCARDED_BYTES_MAX, Refusal } from './refusal.ts';
import { BODY_BYTES_MAX, checkedBytes, hex } from './requests.ts';
import { asBuffer } from './rows.ts';
import type { Store } from './store.ts';
import type { StoreKeeper } from './store-keeper.ts';
import type { TicketChecker } from './ticket-checker.ts';
import type { Waits } from './waits.ts';

/** A request costs these extra rate limit points for an invalid ticket, and for each hundred streams that it lists. */
const POINTS = { badTicket: 5, hundredStreams: 1 } as const;
/** For the rate limit, each item in the answer to a `people` request counts as this many streams: it costs a read. */
const STREAMS_PER_PERSON = 20;
const DONE = { v: 1 } as const;

export interface RouteDeps {
  readonly keeper: StoreKeeper;
  readonly backups: Backups | undefined;
  readonly tickets: TicketChecker;
  readonly waits: Waits;
  readonly limits: RateLimits;
  readonly fileBytesMax: number;
  health(): MailboxHealth;
  /** Returns the key under which the per-address limits count the request. */
  addressOf(request: FastifyRequest): string;
  /** With `withCopy`, a standby is ready only once it has replicated all that it can from the active mailbox. */
  isReady(withCopy: boolean): boolean;
  /** Runs a request. With standbys, resolves only once the standbys have every change that the answer reflects. */
  serve<T>(request: () => Promise<T>): Promise<T>;
  /** With standbys, this hook forwards the request to the active mailbox, unless this mailbox is the active one. */
  readonly passOn: ((request: FastifyRequest, reply: FastifyReply) => Promise<void>) | undefined;
}

/** Describes a request that has passed the checks of its ticket and of the limits. */
interface AdmittedRequest {
  readonly ticket: MailboxTicket;
  /** Charges bytes to the memory budget until the answer is sent. */
  hold(bytes: number): void;
}

type RequestName = keyof typeof BODY_BYTES_MAX;

/** Returns a function that adds a route below `path`. Every such route requires a ticket. */
function ticketedRoutes(
  app: FastifyInstance,
  { tickets, limits, addressOf, serve }: RouteDeps,
  path: string,
) {
  const budget = new MemoryBudget();
  const admittedRequests = new WeakMap<FastifyRequest, AdmittedRequest>();

  const admit = async (name: RequestName, request: FastifyRequest, reply: FastifyReply) => {
    const bytes = announcedBytes(name, request);
    const [, text] = /^Ticket ([\w-]{1,1024})$/.exec(request.headers.authorization ?? '') ?? [];
    const signed = text === undefined ? undefined : fromBase64url(text);
    const ticket = signed && (await tickets.check(signed));
    if (ticket === undefined || ticket.list) {
      await limits.consume('mailboxAddresses', addressOf(request), POINTS.badTicket);
      throw new Refusal('ticket');
    }
    await consumeOrRefuse(limits, 'mailboxDevices', hex(ticket.device));
    if (name === 'switch' && !ticket.owner) throw new Refusal('forbidden');
    if ((name === 'limit' || name === 'undo') && !ticket.owner) throw new Refusal('forbidden');
    const hold = (more: number) => whenClosed(reply, budget.reserve(hex(ticket.user), more));
    hold(bytes);
    admittedRequests.set(request, { ticket, hold });
  };
  return (
    name: RequestName,
    answer: (request: FastifyRequest, admitted: AdmittedRequest) => Promise<object>,
  ) => {
    const onRequest = (request: FastifyRequest, reply: FastifyReply) => admit(name, request, reply);
    const options = { bodyLimit: BODY_BYTES_MAX[name], onRequest };
    app.post(`${path}/${name}`, options, async (request, reply) => {
      const admitted = admittedRequests.get(request);
      if (admitted === undefined) throw new Error('a request was not admitted');
      return send(reply, await serve(() => answer(request, admitted)));
    });
  };
}

/** [BKP-1] The backup routes have their own memory budget, so that a store that hangs cannot use up the budget for mail. */
function backupRoutes(app: FastifyInstance, deps: RouteDeps, backups: Backups): void {
  const add = ticketedRoutes(app, deps, BACKUP_PATH);
  const route = <Name extends BackupRequestName>(
    name: Name,
    answer: (body: BackupRequest<Name>, admitted: AdmittedRequest) => Promise<unknown>,
  ) => {
    const schema = BACKUP_REQUESTS[name].request as Schema<BackupRequest<Name>>;
    add(
      name,
      async (request, admitted) => (await answer(decode(schema, request), admitted)) ?? DONE,
    );
  };
  route('look', (body, admitted) => {
    const answer = backups.list(admitted.ticket, body);
    return encodeAndChargeListing(deps, admitted, answer, answer.streams.length);
  });
  route('people', async (body, admitted) => {
    const answer = await backups.people(admitted.ticket, body);
    return encodeAndChargeListing(
      deps,
      admitted,
      answer,
      STREAMS_PER_PERSON * answer.people.length,
    );
  });
  route('read', (body, { ticket, hold }) => backups.read(ticket, body, hold));
  route('put', (body, { ticket }) =>
    backups.put(ticket, body, checkedBytes(body.items, deps.fileBytesMax)),
  );
  route('drop', (body, { ticket }) => backups.drop(ticket, body));
  route('switch', (body, { ticket }) => backups.change(ticket, (it) => it.set({ switch: body })));
  route('limit', (limit, { ticket }) => backups.change(ticket, (it) => it.set({ limit })));
  route('undo', (_, { ticket }) => backups.change(ticket, (it) => it.undo()));
}

/** Encodes an answer, and charges the number of listed streams to the device's rate limit. */
async function encodeAndChargeListing(
  { limits }: RouteDeps,
  { ticket, hold }: AdmittedRequest,
  answer: object,
  streams: number,
) {
  const points = POINTS.hundredStreams * Math.floor(streams / 100);
  if (points > 0) await limits.consume('mailboxDevices', hex(ticket.device), points);
  const encoded = encodeCbor(answer);
  hold(encoded.length);
  return encoded;
}

export async function mailboxRoutes(app: FastifyInstance, deps: RouteDeps): Promise<void> {
  const { keeper, backups, tickets, limits, fileBytesMax, addressOf } = deps;
  const instance = randomUUID();
  const lists = new NamespaceLists();
  const add = ticketedRoutes(app, deps, MAILBOX_PATH);
  const route = <Name extends Exclude<MailboxRequestName, 'wait'>>(
    name: Name,
    answer: (body: MailboxRequest<Name>, admitted: AdmittedRequest) => Promise<object>,
  ) => add(name, (request, admitted) => answer(bodyOf(name, request), admitted));

  acceptOnlyCbor(app);
  app.addHook('onRequest', async (request) => {
    await consumeOrRefuse(limits, 'mailboxAddresses', addressOf(request));
    if (request.is404) throw new Refusal('unknown');
  });
  if (deps.passOn) app.addHook('onRequest', deps.passOn);
  app.setErrorHandler(refuse);
  // A handler for unknown paths makes the `onRequest` hook above run for them too, so they are refused before their
  // body is read.
  app.setNotFoundHandler((request, reply) => refuse(new Refusal('unknown'), request, reply));
  app.get<{ Querystring: { copy?: string } }>('/readyz', async ({ query }) => {
    if (!deps.isReady(query.copy !== undefined)) throw new Refusal('noActive');
    return { status: 'ready' };
  });
  app.get(MAILBOX_PATH, async (_request, reply) => {
    // Without this check, `rockpool doctor` would report a mailbox as healthy although it refuses every device.
    if (!(await tickets.hasKey())) throw new Refusal('noKey');
    const { usedPercent } = keeper;
    const backup = backups && { usedPercent: backups.usedPercent, up: Number(backups.isUp) };
    const info = { v: 1, fileBytesMax, usedPercent, ...(backup && { backup }) };
    if (backups?.keepsVersions) reply.header(VERSIONS_HEADER, 'kept');
    reply.header(ERROR_HEADER, stringify({ ...deps.health() }));
    return send(reply.header(INSTANCE_HEADER, instance), info);
  });
  if (backups) backupRoutes(app, deps, backups);
  route('look', async ({ cursor }, { ticket, hold }) => {
    const answer = await keeper.use(false, (store) => store.list(ticket, cursor));
    return encodeAndChargeListing(deps, { ticket, hold }, answer, answer.streams.length);
  });
  route('read', (body, { ticket, hold }) =>
    keeper.use(false, (store) => store.read(ticket, body.parts, hold)),
  );
  route('put', async ({ items }, { ticket }) => {
    const hasFile = items.some(({ kind }) => kind === 'file');
    keeper.reserveSpace(checkedBytes(items, fileBytesMax), hasFile);
    await keeper.use(true, (store) => store.put(ticket, items));
    return DONE;
  });
  route('drop', async (body, { ticket }) => {
    await keeper.use(true, (store) => store.drop(ticket, body.parts));
    return DONE;
  });
  route('switch', async (body, { ticket }) => {
    await keeper.use(true, (store) => store.switch(ticket, body));
    return DONE;
  });
  // A `wait` request carries its tickets in the body, so it needs no ticket in the header.
  const onRequest = async (request: FastifyRequest) => void announcedBytes('wait', request);
  const options = { bodyLimit: BODY_BYTES_MAX.wait, onRequest };
  app.post(`${MAILBOX_PATH}/wait`, options, async (request, reply) =>
    send(reply, await wait(deps, lists, request, reply)),
  );
}

async function wait(
  { keeper, tickets, waits, limits, addressOf }: RouteDeps,
  lists: NamespaceLists,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<MailboxAnswer<'wait'>> {
  const { boxes: namespaces, waitMs, list } = bodyOf('wait', request);
  const address = addressOf(request);
  const checked = await Promise.all(namespaces.map(({ ticket }) => tickets.check(ticket)));
  const valid = checked.filter((ticket) => ticket !== undefined);
  const points = POINTS.badTicket * (checked.length - valid.length);
  if (points > 0) await limits.consume('mailboxAddresses', address, points);
  const [first] = checked;
  if (list && !first?.list) throw new Refusal('ticket');
  const waited =
    list && first
      ? lists.resolve(first, list)
      : checked.map((ticket, place) => ({ place, ticket, cursor: namespaces[place]?.cursor }));
  if (waited === undefined) return { v: 1, changed: [], listed: 0 };
  // A request with one ticket for a whole list of pools is charged like the separate requests that it replaces.
  if (list)
    await limits.consume(
      'mailboxAddresses',
      address,
      Math.ceil(waited.length / MAILBOX_TICKETS_MAX),
    );
  const changedIn = (store: Store) =>
    waited.flatMap(({ place, ticket, cursor }) =>
      ticket === undefined || store.hasChanged(ticket, cursor) ? [place] : [],
    );
  const gone = new AbortController();
  whenClosed(reply, () => gone.abort());
  const pools = waited.flatMap(({ ticket }) => (ticket ? [hex(ticket.pool)] : []));
  // The wait begins in the same event-loop turn as the check, so that no change can happen in between.
  await keeper.use(false, (store) =>
    changedIn(store).length > 0 ? undefined : waits.until(pools, address, waitMs, gone.signal),
  );
  return { v: 1, changed: await keeper.use(false, changedIn), ...(list && { listed: 1 }) };
}

/** Returns an upper bound for the size of the body. */
function announcedBytes(name: RequestName, { headers }: FastifyRequest): number {
  const bytes = Number(headers['content-length'] ?? BODY_BYTES_MAX[name]);
  if (bytes > BODY_BYTES_MAX[name]) throw new Refusal('tooLarge');
  return bytes;
}

function bodyOf<Name extends MailboxRequestName>(name: Name, request: FastifyRequest) {
  return decode(MAILBOX_REQUESTS[name].request as Schema<MailboxRequest<Name>>, request);
}

function decode<Body>(schema: Schema<Body>, { body }: FastifyRequest): Body {
  const read = decodeKnownFields(body instanceof Buffer ? body : Buffer.of(), schema, Infinity);
  if (!read.ok) throw new Refusal('malformed');
  return read.value;
}

async function consumeOrRefuse(
  limits: RateLimits,
  name: RateLimitName,
  key: string,
): Promise<void> {
  const waitMs = await limits.consume(name, key);
  if (waitMs !== undefined) throw new Refusal('tooMany', waitMs);
}

function whenClosed({ raw }: FastifyReply, then: () => void): void {
  if (raw.closed) then();
  else raw.once('close', then);
}

function send(reply: FastifyReply, answer: object): FastifyReply {
  const bytes = answer instanceof Uint8Array ? answer : encodeCbor(answer);
  return reply.type(CBOR_TYPE).header('cache-control', 'no-store').send(asBuffer(bytes));
}

export function refuse(error: Error, request: FastifyRequest, reply: FastifyReply): void {
  const { status, message, retryAfterMs } = refusalFor(error, request);
  if (retryAfterMs !== undefined) reply.header('retry-after', Math.ceil(retryAfterMs / 1000));
  const { 'content-length': bytes = 0, 'transfer-encoding': endless } = request.headers;
  if (endless || Number(bytes) > DISCARDED_BYTES_MAX) reply.header('connection', 'close');
  reply.code(status).type('text/plain').header('cache-control', 'no-store').send(`${message}\n`);
}

function refusalFor(error: Error & { statusCode?: number }, { log }: FastifyRequest): Refusal {
  if (error instanceof Refusal) return error;
  if (error.statusCode === 413) return new Refusal('tooLarge');
  if (error.statusCode !== undefined && error.statusCode < 500) return new Refusal('malformed');
  log.error({ err: error }, 'a request failed');
  return new Refusal('failed');
}
