// Keyboard handling and attributes that all message fields share.

import type { KeyboardEvent } from 'react';
import { isTouchScreen } from '../../ui/touch.ts';

/**
 * Some input methods confirm a word with an Enter that has this key code instead of `isComposing` (Safari on
 * macOS).
 */
const INPUT_METHOD_KEY_CODE = 229;

/** Without `autocomplete="off"`, the browser saves the text with its open tabs, even if this page encrypts drafts. */
export const AUTOCOMPLETE_OFF = 'off';

export function isImeComposing({ nativeEvent, keyCode }: KeyboardEvent): boolean {
  return nativeEvent.isComposing || keyCode === INPUT_METHOD_KEY_CODE;
}

/** Enter sends and Shift+Enter starts a new line. On a phone, Enter starts a new line and the button sends. */
export function isSendKey(event: KeyboardEvent): boolean {
  const { key, ctrlKey, metaKey, shiftKey } = event;
  if (key !== 'Enter' || isImeComposing(event)) return false;
  return ctrlKey || metaKey || !(shiftKey || isTouchScreen());
}
