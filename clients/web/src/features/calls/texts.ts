import english from '../../../messages/en/calls.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('calls', english);
