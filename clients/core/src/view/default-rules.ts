// Defines a pool's default rules, and the check of whether a member may write.

import type { Id } from './entries.ts';
import type { PoolRules } from './pool.ts';

export const DEFAULT_RULES: PoolRules = {
  writers: 'everybody',
  history: 'all',
  confirmations: 1,
  keptDays: 0,
};

/** Returns true if these rules let a member who is not an owner write. */
export function letsWrite({ writers, silenced }: PoolRules, userId: Id): boolean {
  return writers === 'everybody' && !silenced?.includes(userId);
}
