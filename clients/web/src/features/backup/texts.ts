import english from '../../../messages/en/backup.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('backup', english);
