// Handles the frames that append chain entries, resend entries that a restore has lost, and read chains and the user's
// list of pools.

import { type ClientFrame, type Ref, type Refusal, refuse } from '@rockpool/protocol';
import { appendChainEntry } from '../../commands/append-chain-entry.ts';
import { compareChains } from '../../commands/compare-chains.ts';
import { lateOffer } from '../../commands/late-offer.ts';
import { offerChainEntries } from '../../commands/offer-chain-entries.ts';
import { readChain } from '../../commands/read-chain.ts';
import { graceEndMs, isCollecting } from '../../directory/grace.ts';
import type { ChainName, ChainPage } from '../../directory/queries.ts';
import type { Answer, RefusedAnswer, Session } from '../session.ts';
import { userOf, withRecentPool } from '../session-state.ts';
import type { GatewayContext } from './gateway-context.ts';

type Frame<T extends ClientFrame['type']> = Extract<ClientFrame, { type: T }>;
type Handled = Promise<Answer | RefusedAnswer>;

export async function handleStatement(
  { commands }: GatewayContext,
  session: Session,
  frame: Frame<'statement'>,
): Handled {
  const user = userOf(session.state);
  if (user === undefined)
    return refuse('AUTH_REQUIRED', 'no user has authenticated on this socket');
  const appended = await appendChainEntry(commands, user, frame);
  if (!appended.ok) return withGraceRetry(commands, frame.ref, appended);
  if (frame.chain === 'pool') {
    commands.view.poolChanged(frame.ref);
    session.state = { ...session.state, joined: withRecentPool(session.state.joined, frame.ref) };
  }
  return { type: 'ok', ...appended.value };
}

/** Chains are frozen for a while after a restore (CHAIN_GRACE). Adds the remaining time to such a refusal. */
async function withGraceRetry(
  { view, nowMs }: GatewayContext['commands'],
  ref: Ref,
  refusal: Refusal,
): Handled {
  if (refusal.code !== 'CHAIN_GRACE') return refusal;
  const endMs = graceEndMs(await view.grace(ref), nowMs());
  return endMs === undefined ? refusal : { ...refusal, retryAfterMs: endMs - nowMs() };
}

export async function handleOffer(
  { commands, lost }: GatewayContext,
  frame: Frame<'offer'>,
): Handled {
  const isInGrace = isCollecting(await commands.view.grace(frame.ref), commands.nowMs());
  const taken = await (isInGrace
    ? offerChainEntries(commands, frame)
    : lateOffer(commands, frame, (chainEntry) => lost.track(frame.ref[1], chainEntry)));
  return taken.ok ? { type: 'ok' } : taken;
}

export async function handleFetch(
  { commands, hub }: GatewayContext,
  session: Session,
  frame: Frame<'fetch'>,
): Handled {
  const { state } = session;
  const pools = [...state.joined, ...hub.watchedBy(session)];
  const reader = { user: userOf(state), proved: state.proved, pools };
  const page = await readChain(commands, reader, frame);
  return page.ok ? chainAnswer(frame.chain, frame.ref, frame.from, page.value) : page;
}

export async function handleChains(
  { commands }: GatewayContext,
  { user, state }: Session,
  { chains }: Frame<'chains'>,
): Handled {
  const reader = { user, proved: state.proved, pools: state.joined };
  const compared = await compareChains(commands, reader, chains);
  return compared.ok ? compared.value : compared;
}

export async function handlePools({ commands }: GatewayContext, session: Session): Handled {
  return { type: 'pools', pools: await commands.view.poolsOf(session.user) };
}

export function chainAnswer(
  chain: ChainName,
  ref: Ref,
  from: number,
  page: ChainPage | undefined,
): Answer | RefusedAnswer {
  if (page === undefined)
    return refuse('CHAIN_UNKNOWN', 'the chain is unknown or not visible to this user');
  const { links: chainEntries, more, head, deleted } = page;
  const optional = { ...(head && { head }), ...(deleted && { deleted }) };
  return { type: 'chain', chain, ref, from, links: chainEntries, more: more ? 1 : 0, ...optional };
}
