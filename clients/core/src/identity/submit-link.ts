// Adds a link to a chain. When another link came first, the new state is checked and the link is built and
// signed again.

import {
  type Bytes,
  encodeEnvelope,
  type Ref,
  type Refusal,
  type Result,
  refuse,
  signInput,
  type UserState,
} from '@rockpool/protocol';
import { failedBy, succeeded } from '../base/result.ts';
import type { ChainName } from '../base/store/row-keys.ts';
import type { Core } from '../core.ts';
import type { ActionResult } from '../view/client.ts';
import { newestState, type PoolChain } from './chains/held-chain.ts';

const TRIES_MAX = 4;

export type Submitted = Result<undefined> | 'offline';

/** `build` returns the envelope for the chain's current state, or the reason why there is nothing to add. */
export function submitPoolLink(
  core: Core,
  pool: Ref,
  build: (chain: PoolChain) => Promise<Result<Bytes>>,
): Promise<Submitted> {
  const refresh = async () => {
    const account = core.account();
    if (account !== undefined) await core.chains.refreshUser(account.user);
    await core.chains.refreshPool(pool);
  };
  return submit(core, 'pool', pool, refresh, async () => {
    const chain = core.chains.pool(pool);
    return chain === undefined
      ? refuse('CHAIN_UNKNOWN', 'the pool is not stored here')
      : build(chain);
  });
}

/** Adds a link to the chain of this device's account. */
export async function submitUserLink(
  core: Core,
  build: (state: UserState) => Promise<Result<Bytes>>,
): Promise<Submitted> {
  const user = core.account()?.user;
  if (user === undefined) return refuse('AUTH_REQUIRED', 'this device has no account');
  const refresh = () => core.chains.refreshUser(user);
  return submit(core, 'user', user, refresh, async () => {
    const chain = core.chains.user(user);
    return chain === undefined
      ? refuse('CHAIN_UNKNOWN', "the account's chain is not stored here")
      : build(newestState(chain));
  });
}

async function submit(
  core: Core,
  chain: ChainName,
  ref: Ref,
  refresh: () => Promise<unknown>,
  build: () => Promise<Result<Bytes>>,
): Promise<Submitted> {
  let last: Refusal = refuse(
    'CHAIN_CONFLICT',
    'every attempt conflicted with a link that was added first',
  );
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const built = await build();
    if (!built.ok) return built;
    const envelope = built.value;
    const answer = await core.session.request({ type: 'statement', chain, ref, envelope });
    if (answer === 'offline') return answer;
    if (answer.ok) {
      const time = 'time' in answer.value ? answer.value.time : undefined;
      if (time !== undefined) await core.chains.addAcceptedLink(chain, ref, { envelope, time });
      return { ok: true, value: undefined };
    }
    if (answer.code !== 'CHAIN_CONFLICT' && answer.code !== 'CHAIN_STALE') return answer;
    last = answer;
    await refresh();
    await core.session.backOff(tries);
  }
  return last;
}

/** This device as the author of a pool link, with the current head of its account's chain. */
export function ownAuthor(core: Core) {
  const account = core.account();
  const chain = account && core.chains.user(account.user);
  if (account === undefined || chain === undefined)
    throw new Error('cannot sign a link, because this device has no account');
  const { seq, head } = newestState(chain);
  return { user: account.user, head: [seq, head] as const, device: account.device };
}

/** An envelope that this device alone has signed. */
export async function signStatement(core: Core, statement: Bytes): Promise<Bytes> {
  const { device } = ownAuthor(core);
  const sig = await core.sign(signInput('stmt', statement));
  return encodeEnvelope({ v: 1, link: statement, sigs: [{ by: 'device', device, sig }] });
}

export function resultOf(submitted: Submitted): ActionResult {
  return submitted !== 'offline' && submitted.ok ? succeeded() : failedBy(submitted);
}
