import english from '../../../messages/en/invite.json' with { type: 'json' };
import { texts } from '../../language/texts.ts';

export const t = texts('invite', english);
