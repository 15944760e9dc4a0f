import type { Delivery } from '@rockpool/client-core';
import { listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

const NAMES_SHOWN = 3;
/** Only the newest entries are counted, so a number as high as this may be too low. */
const MANY = 50;

/** For example `3 messages wait for Ben. Ada has them.` Empty if there is no recipient. */
export function deliveryInWords(delivery: readonly Delivery[]): string {
  const waiting = delivery.filter((recipient) => recipient.waiting > 0);
  const reached = delivery.filter((recipient) => recipient.waiting === 0);
  const counts = waiting.map((recipient) => recipient.waiting);
  const count = Math.max(0, ...counts);
  const have = { names: namesOf(reached), people: reached.length, count };
  if (count === 0) return reached.length === 0 ? '' : t('delivery.all', have);
  const amount = count >= MANY ? 'many' : Math.min(...counts) < count ? 'upTo' : 'exactly';
  const waits = t(`delivery.${amount}`, { count, names: namesOf(waiting) });
  return reached.length === 0 ? waits : `${waits} ${t('delivery.some', have)}`;
}

function namesOf(recipients: readonly Delivery[]): string {
  const names = recipients.map(({ name }) => name);
  if (names.length <= NAMES_SHOWN) return listInWords(names);
  const shown = names.slice(0, NAMES_SHOWN - 1);
  return listInWords([...shown, t('delivery.others', { count: names.length - shown.length })]);
}
