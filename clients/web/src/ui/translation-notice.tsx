// Tells people that a model has translated the texts that they read.

import { ENGLISH, language } from '../platform/language/language.ts';
import { t } from './texts.ts';

export function TranslationNotice() {
  return language().tag === ENGLISH ? null : <p className="soft small">{t('translatedBy')}</p>;
}
