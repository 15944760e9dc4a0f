import english from '../../../messages/en/composer.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';

export const t = texts('composer', english);

/** The stored screen keeps these as words, because it is drawn before any texts are loaded. */
export function earlyLabels() {
  return { field: t('message'), send: t('send'), sending: t('sending') };
}
