import { ENGLISH, language } from '../platform/language/language.ts';
import { t } from './texts.ts';

/** Tells people that a model has translated what they read. */
export function TranslationNotice() {
  return language().tag === ENGLISH ? null : <p className="soft small">{t('translatedBy')}</p>;
}
