import english from '../../../messages/en/install.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('install', english);
