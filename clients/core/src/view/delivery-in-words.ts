// Describes in English which recipients have the user's messages, and for whom messages still wait.

import { countInWords } from '../base/text/words.ts';
import type { Delivery } from './pool.ts';

const NAMES_SHOWN = 3;
/** Only the newest entries are counted, so a count this high may be too low, and is shown as "Many". */
const MANY = 50;

/** Returns a text such as `3 messages wait for Ben. Ada has them.`, or an empty string if there is no recipient. */
export function deliveryInWords(delivery: readonly Delivery[]): string {
  const waiting = delivery.filter((recipient) => recipient.waiting > 0);
  const reached = delivery.filter((recipient) => recipient.waiting === 0);
  const counts = waiting.map((recipient) => recipient.waiting);
  const most = Math.max(0, ...counts);
  const has = `${namesOf(reached)} ${reached.length === 1 ? 'has' : 'have'}`;
  if (most === 0) return reached.length === 0 ? '' : `${has} your messages.`;
  const upTo = Math.min(...counts) < most ? 'Up to ' : '';
  const counted = upTo + countInWords(most, 'message waits', 'messages wait');
  const waits = `${most < MANY ? counted : 'Many messages wait'} for ${namesOf(waiting)}.`;
  return reached.length === 0 ? waits : `${waits} ${has} ${most === 1 ? 'it' : 'them'}.`;
}

function namesOf(recipients: readonly Delivery[]): string {
  const names = recipients.map(({ name }) => name);
  if (names.length > NAMES_SHOWN) {
    return `${names.slice(0, NAMES_SHOWN - 1).join(', ')} and ${names.length - NAMES_SHOWN + 1} others`;
  }
  return names.length === 1 ? names.join() : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
