import type { Id } from './entries.ts';
import type { PoolRules } from './pool.ts';

export const DEFAULT_RULES: PoolRules = {
  writers: 'everybody',
  history: 'all',
  confirmations: 1,
  keptDays: 0,
};

/** Whether these rules let a member write who is no owner. */
export function letsWrite({ writers, silenced }: PoolRules, userId: Id): boolean {
  return writers === 'everybody' && !silenced?.includes(userId);
}
