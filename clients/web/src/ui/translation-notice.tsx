// Tells people that the page's texts were translated by a language model.

import { ENGLISH, language } from '../platform/language/language.ts';
import { t } from './texts.ts';

export function TranslationNotice() {
  return language().tag === ENGLISH ? null : <p className="soft small">{t('translatedBy')}</p>;
}
