// Validates a user's chain from its genesis, or from a state that was verified before.

import { accept, type Result, refuse } from '../encoding/result.ts';
import type { Head } from '../encoding/schema.ts';
import type { StoredChainEntry } from '../wire/server-frames.ts';
import type { UserState } from './state-rows.ts';
import { validateUserChainEntry } from './user-chain.ts';
import type { SignatureCheck } from './validated-chain-entry.ts';

/** The result of validating a whole chain. The chain is valid only if all signatures in `checks` verify. */
export interface Replay<State> {
  readonly state: State;
  readonly checks: readonly SignatureCheck[];
  /** The chain's head after each entry, in order. */
  readonly heads: readonly Head[];
  /**
   * The state after each chain entry, in order. An entry of a pool's chain is validated against its author's state at
   * the head that the entry cites.
   */
  readonly states: readonly State[];
}

/** `chainEntries` must begin with the genesis, or with the entry that follows the state `from`. */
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
