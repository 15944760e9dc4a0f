// Where the focus goes in each pane.

import { isTouchScreen } from '../../ui/touch.ts';

export const MESSAGE_FIELD = '.composer textarea';

export type Pane = 'pools' | 'conversation' | 'details';

export function focusPane(pane: Pane): void {
  if (pane === 'pools') focusFirstOf('.pool-rail [aria-current]', '.pool-rail button');
  else if (pane === 'details') focusFirstOf('.details-head h2');
  // The keyboard of a touch screen would cover half of the conversation.
  else focusFirstOf(...(isTouchScreen() ? [] : [MESSAGE_FIELD]), '.home-main h1');
}

/** Skips elements that are missing, hidden or disabled. */
export function focusFirstOf(...selectors: readonly string[]): void {
  for (const selector of selectors) {
    const element = document.querySelector<HTMLElement>(selector);
    if (element?.matches('h1, h2')) element.tabIndex = -1;
    element?.focus();
    if (element !== null && element === document.activeElement) return;
  }
}

export function isTyping(): boolean {
  return document.activeElement?.matches('input, textarea, select') === true;
}

export function isDialogOpen(): boolean {
  return document.querySelector('dialog[open]') !== null;
}

/** The element that had it is gone or hidden. */
export function isFocusLost(): boolean {
  const { activeElement, body } = document;
  if (activeElement === null || activeElement === body) return true;
  const { visibility } = getComputedStyle(activeElement);
  return visibility === 'hidden' || activeElement.getClientRects().length === 0;
}
