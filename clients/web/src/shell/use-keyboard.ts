// Handles the keyboard shortcuts of the signed-in page, and moves the focus when the visible pane changes.

import type { Id, PoolView } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useRef } from 'react';
import { flushSync } from 'react-dom';
import { pageFlag } from '../platform/page-flag.ts';
import { goTo, openDialog, openPool, usePlace } from '../platform/place/use-place.ts';
import { useView } from '../platform/services.ts';
import {
  focusFirstOf,
  focusPane,
  isDialogOpen,
  isFocusLost,
  isTyping,
  MESSAGE_FIELD,
  moveAmongPools,
  type Pane,
} from './focus.ts';
import { actionOf, poolFor, type ShortcutAction } from './shortcuts.ts';

interface Panes {
  readonly pools: readonly PoolView[];
  readonly active: PoolView | undefined;
  /** The pane that a narrow screen shows. */
  readonly shown: Pane;
  readonly toggleDetails: () => void;
}

export function useKeyboard(panes: Panes): void {
  useShortcuts(panes);
  useFocusInPane(panes.shown, panes.active?.id);
}

function useShortcuts({ pools, active, toggleDetails }: Panes): void {
  const { me, ownPool } = useView();
  const run = (action: ShortcutAction) => {
    switch (action) {
      case 'help':
        return openDialog('help');
      case 'searchAll':
        return openDialog('search/all');
      case 'searchPool':
        return openDialog('search');
      case 'newPool':
        return me?.temporaryUntilMs === undefined && openDialog('new-pool');
      case 'invite':
        return active?.role === 'owner' && active !== ownPool && openDialog('invite');
      case 'details':
        return active && toggleDetails();
      case 'pools':
        if (isHidden('.pool-rail')) flushSync(() => goTo({ pane: 'pools' }));
        return focusPane('pools');
      case 'write':
        if (active && isHidden(MESSAGE_FIELD)) flushSync(() => openPool(active.id));
        return focusFirstOf(MESSAGE_FIELD, '.composer-closed button');
      default: {
        const poolId = poolFor(action, pools, active?.id);
        return poolId && openPool(poolId);
      }
    }
  };
  const onKeyDown = useEffectEvent((event: KeyboardEvent) => {
    if (event.defaultPrevented || event.isComposing || isDialogOpen()) return;
    if (event.key === 'Escape') {
      const focused = document.activeElement;
      if (focused?.matches(MESSAGE_FIELD)) focusFirstOf('.entry-list', '.home-main h1');
      else if (focused?.closest('.details')) toggleDetails();
      return;
    }
    if (moveAmongPools(event)) return event.preventDefault();
    const action = actionOf(event, !isTyping() && !singleKeysOff.isSet());
    if (action === undefined) return;
    event.preventDefault();
    run(action);
  });
  useEffect(() => {
    const listener = (event: KeyboardEvent) => onKeyDown(event);
    window.addEventListener('keydown', listener);
    return () => window.removeEventListener('keydown', listener);
  }, []);
}

function isHidden(selector: string): boolean {
  const element = document.querySelector(selector);
  if (element === null) return false;
  const { display, visibility } = getComputedStyle(element);
  return display === 'none' || visibility === 'hidden';
}

/**
 * Moves a lost focus into the visible pane. Otherwise the keyboard and screen readers would begin again at the top of the page.
 */
function useFocusInPane(shown: Pane, poolId: Id | undefined): void {
  const { dialog } = usePlace();
  const last = useRef({ shown, poolId, dialog });
  useEffect(() => {
    const before = last.current;
    last.current = { shown, poolId, dialog };
    const isSamePool = before.poolId === poolId;
    if (isDialogOpen() || (isSamePool && before.shown === shown && before.dialog === dialog))
      return;
    const hasOpened = isSamePool && shown === 'details' && before.shown === 'conversation';
    const hasClosed = isSamePool && shown === 'conversation' && before.shown === 'details';
    if (hasOpened && !isTyping()) focusPane('details');
    if (hasClosed && isFocusLost()) focusFirstOf('.conversation-head [aria-expanded]');
    // The conversation is tried first, because the details pane may be shown beside it.
    for (const pane of shown === 'pools' ? [shown] : (['conversation', shown] as const)) {
      if (isFocusLost()) focusPane(pane);
    }
  }, [shown, poolId, dialog]);
}

/** Speech input can type letters by accident, so single-key shortcuts can be turned off (WCAG 2.1.4). */
export const singleKeysOff = pageFlag('rockpool-single-keys-off');
