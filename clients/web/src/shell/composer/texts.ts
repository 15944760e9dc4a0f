// The translated texts of the composer.

import english from '../../../messages/en/composer.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('composer', english);

/** The stored screen saves these labels already translated, because it is drawn before the translations are loaded. */
export function earlyLabels() {
  return { field: t('message'), send: t('send'), sending: t('sending') };
}
