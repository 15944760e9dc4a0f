import english from '../../../messages/en/notifications.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('notifications', english);
