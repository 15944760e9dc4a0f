import english from '../../../../messages/en/invite.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('invite', english);
