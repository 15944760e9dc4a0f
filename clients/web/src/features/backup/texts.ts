import english from '../../../messages/en/backup.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('backup', english);

/** Whether the text of this state sends people to whoever runs the servers. */
export function needsOperator(state: string): boolean {
  return ['absent', 'full', 'filesFull', 'faulty'].includes(state);
}
