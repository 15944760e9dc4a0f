// Explains why creating or joining a pool was refused. All quotas share the code CHAIN_QUOTA, and operators may set a
// lower pool limit than the protocol's.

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
