// Helpers that move the keyboard focus between and within the panes.

import { isTouchScreen } from '../ui/touch.ts';

export const MESSAGE_FIELD = '.composer textarea';

export type Pane = 'pools' | 'conversation' | 'details';

export function focusPane(pane: Pane): void {
  if (pane === 'pools') focusFirstOf('.pool-rail [aria-current]', '.pool-rail button');
  else if (pane === 'details') focusFirstOf('.details-head h2');
  // On a touch screen the message field is not focused, because the keyboard would cover half of the conversation.
  else focusFirstOf(...(isTouchScreen() ? [] : [MESSAGE_FIELD]), '.home-main h1');
}

/**
 * Returns a click handler for a button that disappears when pressed. The handler applies `change` and moves the focus
 * to the conversation.
 */
export function thenFocusConversation(change: () => void): () => void {
  return () => {
    change();
    focusPane('conversation');
  };
}

/** Focuses the first selector's element that accepts the focus, skipping elements that are missing, hidden or disabled. */
export function focusFirstOf(...selectors: readonly string[]): void {
  for (const selector of selectors) {
    const element = document.querySelector<HTMLElement>(selector);
    if (element?.matches('h1, h2')) element.tabIndex = -1;
    element?.focus();
    if (element !== null && element === document.activeElement) return;
  }
}

/** Moves the focus within the list of pools for the arrow keys, Home and End. Returns false if the key was not handled. */
export function moveAmongPools(event: KeyboardEvent): boolean {
  if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return false;
  const pools = [...document.querySelectorAll<HTMLElement>('.pool-rail-list button')];
  const at = pools.indexOf(document.activeElement as HTMLElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: pools.length - 1 }[event.key];
  if (at === -1 || to === undefined) return false;
  pools[to]?.focus();
  return true;
}

export function isTyping(): boolean {
  return document.activeElement?.matches('input, textarea, select') === true;
}

export function isDialogOpen(): boolean {
  return document.querySelector('dialog[open]') !== null;
}

/** Whether the element that had the focus is gone or hidden. */
export function isFocusLost(): boolean {
  const { activeElement, body } = document;
  if (activeElement === null || activeElement === body) return true;
  const { visibility } = getComputedStyle(activeElement);
  return visibility === 'hidden' || activeElement.getClientRects().length === 0;
}
