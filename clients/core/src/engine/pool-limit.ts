// Explains a refusal to make or join a pool. Its code is shared by all limits, and operators may set a lower one than the protocol's.

import { EVIDENCE_BYTES_MAX } from '@rockpool/protocol';
import { type Failure, reworded } from '../base/result.ts';
import { newestState } from '../identity/chains/held-chain.ts';
import type { FeatureContext } from './context.ts';
import { say } from './texts.ts';

export function withLimitExplained(engine: FeatureContext, failure: Failure): Failure {
  if (failure.error.code !== 'CHAIN_QUOTA') return failure;
  const account = engine.account();
  const chain = account && engine.chains.user(account.user);
  // [DIR-8] Leaving a pool would not help, and the person could not come back.
  if (chain && newestState(chain).chainBytes > EVIDENCE_BYTES_MAX)
    return reworded(failure, { message: say('signInsLimit'), remedy: say('signInsLimit.remedy') });
  const count = [...engine.pools.values()].filter((pool) => pool.isMember && !pool.isOwn).length;
  if (count === 0) return failure;
  return reworded(failure, {
    message: say('poolLimit', { count }),
    remedy: say('poolLimit.remedy'),
  });
}
