import english from '../../../messages/en/install.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('install', english);
