// The texts about events that the page needs at its first load. The other texts are loaded on demand.

import type { LineWords } from '@rockpool/client-core/events';
import english from '../../../messages/en/events-menu.json' with { type: 'json' };
import { language } from '../../platform/language/language.ts';
import { texts } from '../../platform/language/texts.ts';

export const inMenu = texts('events-menu', english);

/**
 * Returns the translated templates for reminders and notices of changes to an event. The service worker needs them for
 * notifications, because the time must be formatted on the reader's device, in the reader's time zone.
 */
export function lineWords(): LineWords {
  const slots = { title: '{title}', time: '{time}' };
  const templates = {
    planned: `📅 ${inMenu('line.planned', slots)}`,
    reminder: inMenu('line.reminder', slots),
    changed: inMenu('line.changed', slots),
    moved: inMenu('line.moved', { ...slots, before: '{before}' }),
    cancelled: inMenu('line.cancelled', slots),
    seriesChanged: inMenu('line.seriesChanged', slots),
    seriesCancelled: inMenu('line.seriesCancelled', slots),
  };
  return { locale: language().locale, templates };
}
