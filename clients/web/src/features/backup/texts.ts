// The translated texts about a pool's backup.

import english from '../../../messages/en/backup.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('backup', english);

/** Returns whether the text for this backup state refers people to the servers' operator. */
export function needsOperator(state: string): boolean {
  return ['absent', 'full', 'filesFull', 'faulty'].includes(state);
}
