// Explains a refusal to make or join a pool. Its code is shared by all limits, and operators may set a lower one than the protocol's.

import { type Failure, reworded } from '../base/result.ts';
import type { FeatureContext } from './context.ts';
import { say } from './texts.ts';

export function withLimitExplained({ pools }: FeatureContext, failure: Failure): Failure {
  const count = [...pools.values()].filter((pool) => pool.isMember && !pool.isOwn).length;
  if (failure.error.code !== 'CHAIN_QUOTA' || count === 0) return failure;
  return reworded(failure, {
    message: say('poolLimit', { count }),
    remedy: say('poolLimit.remedy'),
  });
}
