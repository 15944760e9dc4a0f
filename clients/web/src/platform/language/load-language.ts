// Finds the page's language, and loads its messages.

import { translations } from 'virtual:translations';
import { logged } from '../log.ts';
import { chosenLanguage } from './choice.ts';
import { bestLanguage, bestLocale, directionOf, ENGLISH, setLanguage } from './language.ts';

/** Comes before the first render. A language that cannot be loaded leaves the page in English. */
export async function loadLanguage(
  choice = chosenLanguage(),
  available = translations,
): Promise<void> {
  const wanted = [choice, ...navigator.languages];
  const best = bestLanguage(wanted, [ENGLISH, ...Object.keys(available)]);
  const loaded = await available[best]?.().catch(logged('The language was not loaded.'));
  const tag = loaded === undefined ? ENGLISH : best;
  const locale = bestLocale(tag, navigator.languages);
  setLanguage({ tag, locale, catalogs: {}, ...loaded });
  document.documentElement.lang = tag;
  document.documentElement.dir = directionOf(tag);
}
