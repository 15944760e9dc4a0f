// These are apart from the other texts, because the first load has them.

import type { LineWords } from '@rockpool/client-core/events';
import english from '../../../messages/en/events-menu.json' with { type: 'json' };
import { language } from '../../platform/language/language.ts';
import { texts } from '../../platform/language/texts.ts';

export const inMenu = texts('events-menu', english);

/** The service worker gets these too, because only the reader's device knows the reader's time. */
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
