// Explains a refusal to make or join a pool. Its code is shared by all limits, and operators may set a lower one than the protocol's.

import { type Failure, reworded } from '../base/result.ts';
import type { FeatureContext } from './context.ts';
import { say } from './texts.ts';

export function withLimitExplained(engine: FeatureContext, failure: Failure): Failure {
  if (failure.error.code !== 'CHAIN_QUOTA') return failure;
  const count = [...engine.pools.values()].filter((pool) => pool.isMember && !pool.isOwn).length;
  if (count === 0) return failure;
  return reworded(failure, {
    message: say('poolLimit', { count }),
    remedy: say('poolLimit.remedy'),
  });
}
