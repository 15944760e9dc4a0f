import type { PoolRules } from './pool.ts';

export const DEFAULT_RULES: PoolRules = {
  writers: 'everybody',
  history: 'all',
  confirmations: 1,
  keptDays: 0,
};
