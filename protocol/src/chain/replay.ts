// Validates a user's chain from its genesis, or from a state that was verified before.

import { accept, type Result, refuse } from '../encoding/result.ts';
import type { Head } from '../encoding/schema.ts';
import type { StoredChainEntry } from '../wire/server-frames.ts';
import type { UserState } from './state-rows.ts';
import { validateUserChainEntry } from './user-chain.ts';
import type { SignatureCheck } from './validated-chain-entry.ts';

/** The result of validating a whole chain. It is valid only if all signatures in `checks` are. */
export interface Replay<State> {
  readonly state: State;
  readonly checks: readonly SignatureCheck[];
  /** Head after each link, in order. */
  readonly heads: readonly Head[];
  /** State after each link, in order. A pool link is validated against its author's state at the head that it cites. */
  readonly states: readonly State[];
}

/** `links` begin with the genesis, or with the link after the state `from`. */
export function replayUser(
  chainEntries: readonly StoredChainEntry[],
  from?: UserState,
): Result<Replay<UserState>> {
  let state = from;
  const checks: SignatureCheck[] = [];
  const heads: Head[] = [];
  const states: UserState[] = [];
  for (const chainEntry of chainEntries) {
    const checked = validateUserChainEntry(state, chainEntry.envelope, chainEntry.time);
    if (!checked.ok) return checked;
    state = checked.value.state;
    checks.push(...checked.value.checks);
    heads.push([checked.value.seq, checked.value.hash]);
    states.push(state);
  }
  if (state === undefined) return refuse('CHAIN_UNKNOWN', 'the chain has no links');
  return accept({ state, checks, heads, states });
}
