// Checks the rate limits of each client frame and calls its handler.

import { ConcurrencyLimit } from '@rockpool/cluster';
import { type ClientFrame, type Result, toHex } from '@rockpool/protocol';
import { isChange } from '../admin/administration.ts';
import { endAppPass } from '../commands/end-app-pass.ts';
import { PacedQueue } from '../limits/paced-queue.ts';
import type { RateLimitName, RateLimits } from '../limits/rate-limits.ts';
import type { SignalFrame } from '../node-messages/signal-codec.ts';
import { handleAnchor, handleAnchorInvite, handleAnchorOffer } from './handlers/anchors.ts';
import {
  handleAuth,
  handleEnrol,
  handleProve,
  handleRecover,
  handleRegister,
} from './handlers/ceremonies.ts';
import {
  handleChains,
  handleFetch,
  handleOffer,
  handlePools,
  handleStatement,
} from './handlers/chains.ts';
import type { GatewayContext } from './handlers/gateway-context.ts';
import {
  handleMeet,
  handlePart,
  handlePass,
  handleRendezvous,
  handleTakeOver,
} from './handlers/pairing.ts';
import type { Outcome, Route, Session } from './session.ts';

type Request = Exclude<ClientFrame, { type: 'signal' | 'ping' }>;
type Cost = readonly [limit: RateLimitName, key: string, points?: number];

/** At most this many `auth` frames are handled at once, because verifying their signatures blocks all other clients. */
export const AUTHS_AT_ONCE_MAX = 8;
/** Signals are charged to the rate limit in batches, because charging each signal would take a tenth of its handling time. */
const SIGNALS_COUNTED_AT_ONCE = 10;
/** In the rate limits, this many chains of one request count as one read. */
const CHAINS_PER_READ = 25;
const POOLS_PER_READ = 100;

export function createRoute(context: GatewayContext, limits: RateLimits): Route {
  // Authentications are queued, because thousands of clients reconnect at once after a failure.
  const auths = new ConcurrencyLimit(AUTHS_AT_ONCE_MAX);
  const watches = new PacedQueue();
  const request = async (session: Session, frame: Request): Promise<Outcome> => {
    for (const [limit, key, points] of costsOf(session, frame)) {
      const retryAfterMs = await limits.consume(limit, key, points);
      if (retryAfterMs !== undefined) return tooMany(limit, retryAfterMs);
    }
    if (frame.type === 'auth') return handleAuth(context, session, frame, auths);
    if (frame.type === 'watch') await watches.wait();
    return handle(context, session, frame);
  };
  const signal = (session: Session, frame: SignalFrame) => {
    if (session.remainingSignals === 0) {
      const device = toHex(session.device);
      const retryAfterMs = limits.consumeWithoutWaiting('signals', device, SIGNALS_COUNTED_AT_ONCE);
      if (retryAfterMs !== undefined) return tooMany('signals', retryAfterMs);
      session.remainingSignals = SIGNALS_COUNTED_AT_ONCE;
    }
    session.remainingSignals -= 1;
    return handle(context, session, frame);
  };
  return (session, frame) => {
    if (frame.type === 'signal') return signal(session, frame);
    return frame.type === 'ping' ? handle(context, session, frame) : request(session, frame);
  };
}

function tooMany(limit: RateLimitName, retryAfterMs: number): Outcome {
  return { ok: false, code: 'LIMIT_RATE', detail: limit, retryAfterMs };
}

function costsOf(session: Session, frame: Request): readonly Cost[] {
  const { address } = session.from;
  const device = session.state.device === undefined ? address : toHex(session.device);
  switch (frame.type) {
    case 'auth':
    case 'enrol':
    case 'recover':
    case 'rendezvous':
      return [['ceremonies', address]];
    case 'register': {
      const { admission, token } = frame;
      if (admission !== undefined) return [['ceremonies', address], inviteCost(admission.key)];
      return [['ceremonies', address], ...(token ? [] : [['accounts', address] as const])];
    }
    case 'prove':
      return [['ceremonies', address], inviteCost(frame.key)];
    case 'offer':
      // An `offer` resends chain entries that a restore has lost. They are signed, so it needs no authentication.
      return [[session.state.device === undefined ? 'ceremonies' : 'statements', device]];
    case 'statement':
    case 'meet':
    case 'handOver':
    case 'endAppPass':
      return [['statements', device]];
    case 'fetch':
      // A linearizable read needs a majority of the nodes, like a statement.
      return [[frame.fresh === 1 ? 'statements' : 'reads', device]];
    case 'chains':
      return [['reads', device, Math.ceil(frame.chains.length / CHAINS_PER_READ)]];
    case 'admin':
      return [[isChange(frame.request) ? 'statements' : 'reads', device]];
    case 'unconnected':
      return [['unconnected', toHex(session.user[1])]];
    case 'anchorInvite':
      return [['anchorInvites', toHex(session.user[1])]];
    case 'anchorOffer':
    case 'anchor':
    case 'pools':
    case 'relays':
    case 'tickets':
      return [['reads', device]];
    case 'listTicket':
    case 'watch':
      return [['reads', device, 1 + Math.floor(frame.pools.length / POOLS_PER_READ)]];
    case 'visit':
      return [['visits', address]];
    case 'takeOver':
      return [['takeOvers', address]];
    case 'pass':
    case 'part':
    case 'visitAnswer':
      return [['signals', device]];
  }
}

function inviteCost(key: Uint8Array): Cost {
  return ['invite', toHex(key)];
}

function outcomeOf(result: Result<void>): Outcome {
  return result.ok ? { type: 'ok' } : result;
}

function handle(
  context: GatewayContext,
  session: Session,
  frame: Exclude<ClientFrame, { type: 'auth' }>,
): Outcome | Promise<Outcome> {
  switch (frame.type) {
    case 'enrol':
      return handleEnrol(context, session, frame);
    case 'register':
      return handleRegister(context, session, frame);
    case 'prove':
      return handleProve(context, session, frame);
    case 'recover':
      return handleRecover(context, session, frame);
    case 'statement':
      return handleStatement(context, session, frame);
    case 'offer':
      return handleOffer(context, frame);
    case 'fetch':
      return handleFetch(context, session, frame);
    case 'chains':
      return handleChains(context, session, frame);
    case 'pools':
      return handlePools(context, session);
    case 'admin':
      return context.administration.answer(session.state.device, frame.request);
    case 'unconnected':
      context.administration.failures.track(session.user, frame.relay);
      return { type: 'ok' };
    case 'anchorOffer':
      return handleAnchorOffer(context, session);
    case 'anchor':
      return handleAnchor(context);
    case 'anchorInvite':
      return handleAnchorInvite(context, session, frame);
    case 'relays':
      return { type: 'relays', ...context.relays() };
    case 'tickets':
      return context.tickets
        .issue(session.state.device, frame.pools)
        .then((issued) => (issued.ok ? { type: 'tickets', tickets: issued.value } : issued));
    case 'listTicket':
      return context.tickets
        .issueForList(session.state.device, frame.pools)
        .then((issued) => (issued.ok ? { type: 'listTicket', ...issued.value } : issued));
    case 'watch':
      return context.hub.watch(session, frame.pools).then(outcomeOf);
    case 'signal': {
      const sent = context.hub.signal(session, frame);
      return sent instanceof Promise ? sent.then(outcomeOf) : outcomeOf(sent);
    }
    case 'rendezvous':
    case 'handOver':
      return handleRendezvous(context, session, frame);
    case 'takeOver':
      return handleTakeOver(context, session, frame);
    case 'meet':
      return handleMeet(context, session, frame);
    case 'pass':
      return handlePass(context, session, frame);
    case 'part':
      return handlePart(context, session);
    case 'visit':
      // The socket may have closed while the rate limits were checked. It would then never be removed.
      if (!session.ended)
        context.hub.anonymousSessions.forwardSignal(session, frame.user, frame.body);
      return { type: 'ok' };
    case 'visitAnswer':
      context.hub.anonymousSessions.answer(session, frame.to, frame.body);
      return { type: 'ok' };
    case 'endAppPass':
      return endAppPass(context.commands, session, frame).then((ended) =>
        ended.ok ? { type: 'ok' } : ended,
      );
    case 'ping':
      return { type: 'pong' };
  }
}
