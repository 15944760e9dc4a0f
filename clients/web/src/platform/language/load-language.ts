// Finds the page's language, and loads its messages.

import { translations } from 'virtual:translations';
import { logged } from '../log.ts';
import { chosenLanguage } from './choice.ts';
import { bestLanguage, bestLocale, directionOf, ENGLISH, setLanguage } from './language.ts';

export function wantedLanguage(choice = chosenLanguage(), available = translations): string {
  return bestLanguage([choice, ...navigator.languages], [ENGLISH, ...Object.keys(available)]);
}

/** Must be called before the first render. If the language cannot be loaded, the page stays in English. */
export async function loadLanguage(
  choice = chosenLanguage(),
  available = translations,
): Promise<void> {
  const best = wantedLanguage(choice, available);
  const loaded = await available[best]?.().catch(logged('The language was not loaded.'));
  const tag = loaded === undefined ? ENGLISH : best;
  const locale = bestLocale(tag, navigator.languages);
  setLanguage({ tag, locale, catalogs: {}, ...loaded });
  document.documentElement.lang = tag;
  document.documentElement.dir = directionOf(tag);
}
