// The translated texts of the composer.

import english from '../../../messages/en/composer.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('composer', english);

/** These labels are saved with the picture of the first screen, which is drawn before the translations are loaded. */
export function earlyLabels() {
  return { field: t('message'), send: t('send'), sending: t('sending') };
}
