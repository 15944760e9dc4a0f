import english from '../../../../messages/en/members.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';

export const t = texts('members', english);

export function presenceInWords(presence: 'online' | 'away' | 'offline'): string {
  return t(presence);
}
