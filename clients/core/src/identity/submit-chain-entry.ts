// Submits a new entry to a chain. If another entry reached the chain first, the new state is checked and the entry is
// built and signed again.

import type { PoolEnd, PoolRoleChange, PoolWithdraw } from '@rockpool/protocol';
import {
  type Bytes,
  encodeCbor,
  encodeEnvelope,
  type Ref,
  type Refusal,
  type Result,
  refuse,
  signInput,
  type UserState,
} from '@rockpool/protocol';
import type { ActionResult } from '../base/result.ts';
import { failureFromRefusal, succeeded } from '../base/result.ts';
import type { ChainName } from '../base/store/row-keys.ts';
import { newestState, type PoolChain } from './chains/stored-chain.ts';
import type { AccountContext } from './context.ts';

const TRIES_MAX = 4;
/** The refusals worth a retry. CHAIN_LEVEL (cluster version too low) ends once a rolling upgrade has finished. */
const RETRYABLE_CODES: readonly Refusal['code'][] = [
  'CHAIN_CONFLICT',
  'CHAIN_STALE',
  'CHAIN_LEVEL',
];

export type Submitted = Result<undefined> | 'offline';

/** `build` returns the envelope for the chain's current state, or the reason why there is nothing to add. */
export function submitPoolChainEntry(
  context: AccountContext,
  pool: Ref,
  build: (chain: PoolChain) => Promise<Result<Bytes>>,
): Promise<Submitted> {
  const refresh = async () => {
    const account = context.account();
    if (account !== undefined) await context.chains.refreshUser(account.user);
    await context.chains.refreshPool(pool);
  };
  return submit(context, 'pool', pool, refresh, async () => {
    const chain = context.chains.pool(pool);
    return chain === undefined
      ? refuse('CHAIN_UNKNOWN', 'the pool is not stored here')
      : build(chain);
  });
}

/** Adds an entry to the chain of this device's account. A refusal whose code equals `final` is never retried. */
export async function submitUserChainEntry(
  context: AccountContext,
  build: (state: UserState) => Promise<Result<Bytes>>,
  final?: Refusal['code'],
): Promise<Submitted> {
  const user = context.account()?.user;
  if (user === undefined) return refuse('AUTH_REQUIRED', 'this device has no account');
  const refresh = () => context.chains.refreshUser(user);
  const buildNewest = async () => {
    const chain = context.chains.user(user);
    return chain === undefined
      ? refuse('CHAIN_UNKNOWN', "the account's chain is not stored here")
      : build(newestState(chain));
  };
  return submit(context, 'user', user, refresh, buildNewest, final);
}

async function submit(
  context: AccountContext,
  chain: ChainName,
  ref: Ref,
  refresh: () => Promise<unknown>,
  build: () => Promise<Result<Bytes>>,
  final?: Refusal['code'],
): Promise<Submitted> {
  let last: Refusal = refuse(
    'CHAIN_CONFLICT',
    'every attempt conflicted with a link that was added first',
  );
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const built = await build();
    if (!built.ok) return built;
    const envelope = built.value;
    const answer = await context.session.request(
      { type: 'statement', chain, ref, envelope },
      final,
    );
    if (answer === 'offline') return answer;
    if (answer.ok) {
      const time = 'time' in answer.value ? answer.value.time : undefined;
      if (time !== undefined)
        await context.chains.addAcceptedChainEntry(chain, ref, { envelope, time });
      return { ok: true, value: undefined };
    }
    if (!RETRYABLE_CODES.includes(answer.code) || answer.code === final) return answer;
    last = answer;
    await refresh();
    await context.session.backOff(tries);
  }
  return last;
}

/** Returns this device as the author of a pool chain entry, with the current head of the account's chain. */
export function ownAuthor(context: AccountContext) {
  const account = context.account();
  const chain = account && context.chains.user(account.user);
  if (account === undefined || chain === undefined)
    throw new Error('cannot sign a link, because this device has no account');
  const { seq, head } = newestState(chain);
  return { user: account.user, head: [seq, head] as const, device: account.device };
}

/** Returns an envelope for the statement, signed only by this device. */
export async function signStatement(context: AccountContext, statement: Bytes): Promise<Bytes> {
  const { device } = ownAuthor(context);
  const sig = await context.sign(signInput('stmt', statement));
  return encodeEnvelope({ v: 1, link: statement, sigs: [{ by: 'device', device, sig }] });
}

export function resultOf(submitted: Submitted): ActionResult {
  return submitted !== 'offline' && submitted.ok ? succeeded() : failureFromRefusal(submitted);
}

type PayloadOf<Statement> = Omit<Statement, 'v' | 'pool' | 'seq' | 'prev' | 'time' | 'author'>;
export type PoolChange =
  | ({ readonly v: 2 } & PayloadOf<Extract<PoolEnd, { v: 2 }>>)
  | PayloadOf<PoolRoleChange>
  | PayloadOf<PoolWithdraw>;

/**
 * Adds the change to the pool's chain, signed by this device. If `wanted` is a function, it is called before each
 * attempt, and returns undefined once the change is no longer needed.
 */
export function changePool(
  context: AccountContext,
  pool: Ref,
  wanted: PoolChange | (() => PoolChange | undefined),
): Promise<Submitted> {
  return submitPoolChainEntry(context, pool, async (chain) => {
    const change = typeof wanted === 'function' ? wanted() : wanted;
    if (change === undefined) return refuse('CHAIN_USED', 'another device has made the change');
    const { seq, head: prev } = newestState(chain);
    const place = { v: 1, pool, seq: seq + 1, prev, time: context.session.nowMs() };
    const statement = encodeCbor({ ...place, author: ownAuthor(context), ...change });
    return { ok: true, value: await signStatement(context, statement) };
  });
}
