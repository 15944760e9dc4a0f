import english from '../../../messages/en/admin-dialog.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('admin-dialog', english);
