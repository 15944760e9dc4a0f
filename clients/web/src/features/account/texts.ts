import english from '../../../messages/en/devices.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('devices', english);
