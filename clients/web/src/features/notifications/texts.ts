import english from '../../../messages/en/notifications.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('notifications', english);
