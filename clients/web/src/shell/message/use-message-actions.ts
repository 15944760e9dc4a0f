// Runs the actions that a person chooses on a pool's messages.

import type { Id, Notice, PoolView } from '@rockpool/client-core';
import {
  type FunctionComponent,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react';
import { flushSync } from 'react-dom';
import { fromEngine } from '../../platform/language/language.ts';
import { openDialog, places } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import type { Draft } from '../composer/draft.ts';
import type { ActionDeps, PopupProps } from '../feature.ts';
import { focusFirstOf, MESSAGE_FIELD } from '../focus.ts';
import { useSlots } from '../slots.ts';
import { poolTraits } from '../traits.ts';
import { isAlbum } from './albums.ts';
import type { MessageContextValue } from './message-context.ts';
import { t } from './texts.ts';

/** A notice is shown for this long, depending on its tone. A notice with the tone `info` stays until its action has ended. */
const NOTICE_MS = { good: 3_000, bad: 10_000 };

/** The menu, picker or dialog that is open for a message. */
export interface OpenPopup {
  readonly Popup: FunctionComponent<PopupProps>;
  readonly entryId: Id;
  /** True if the popup is for a whole album. The id alone cannot tell, because an album can have the id of its first photo. */
  readonly isAlbum: boolean;
  readonly beside: DOMRect | undefined;
}

export function useMessageActions(pool: PoolView, draft: Draft) {
  const { me, ownPool } = useView();
  const { messageActions } = useSlots();
  const [popup, setPopup] = useState<OpenPopup>();
  // The popup is closed on navigation, because after Back a narrow screen keeps the conversation mounted behind the
  // list of pools.
  useEffect(() => places.subscribe(() => setPopup(undefined)), []);
  const [notice, setNotice] = useState<Notice>();
  useEffect(() => {
    if (notice === undefined || notice.tone === 'info') return;
    const timer = setTimeout(() => setNotice(undefined), NOTICE_MS[notice.tone]);
    return () => clearTimeout(timer);
  }, [notice]);
  const tell: ActionDeps['tell'] = (tone, text) => setNotice({ id: 0, tone, text });

  const run = useRun({ poolId: pool.id, draft, tell }, setPopup);
  const latestRun = useRef(run);
  useLayoutEffect(() => {
    latestRun.current = run;
  });
  const { userId = '', name = '', sharesSeen = false } = me ?? {};
  const { id: poolId, role, rules, alarm, members, ignored } = pool;
  const own = ownPool === undefined ? 'none' : ownPool.id === poolId ? 'this' : 'other';
  const isPair = poolTraits(pool).pair !== undefined;
  const context = useMemo((): MessageContextValue => {
    const rights = { role, rules, alarm, members, isPair, userId, ownPool: own } as const;
    return {
      poolId,
      me: { userId, name },
      sharesSeen,
      members,
      ignored,
      allowed: (entry) => messageActions.filter((action) => action.isAllowed(entry, rights)),
      run: (...request) => latestRun.current(...request),
    };
  }, [
    poolId,
    userId,
    name,
    sharesSeen,
    members,
    ignored,
    role,
    rules,
    alarm,
    own,
    isPair,
    messageActions,
  ]);
  const notices = notice === undefined ? [] : [notice];
  return { context, popup, close: () => setPopup(undefined), notices, tell };
}

function useRun(
  { poolId, draft: drawn, tell }: Pick<ActionDeps, 'poolId' | 'draft' | 'tell'>,
  setPopup: (popup: OpenPopup | undefined) => void,
): MessageContextValue['run'] {
  const { rockpool, blobs } = useServices();
  const { messageActions } = useSlots();
  const succeeds: ActionDeps['succeeds'] = async (action) => {
    const result = await action.catch(failedUnexpectedly);
    if (!result.ok)
      tell('bad', `${fromEngine(result.error, 'message')} ${fromEngine(result.error, 'remedy')}`);
    return result.ok;
  };
  // The draft is read afresh, because the message list does not re-render on each keystroke.
  const currentDraft = () => drawn.to(drawn.whisperTo);
  const compose: ActionDeps['compose'] = (change) => {
    const { edit } = currentDraft();
    // An unsaved edit blocks the change, because the change would discard the edit.
    if (edit?.text !== edit?.original) tell('bad', t('editUnsaved'));
    else flushSync(change);
    focusFirstOf(MESSAGE_FIELD);
  };
  return (action, entry, opener) => {
    // The menu is closed synchronously, because it must restore the focus before anything else takes the focus.
    flushSync(() => setPopup(undefined));
    const open: ActionDeps['open'] = (Popup) => {
      // If the action was chosen in the menu, the active element is the button that opened the menu.
      const beside = (opener ?? document.activeElement)?.getBoundingClientRect();
      // Focus the row's menu button, so that the focus returns there when the popup closes. The row's other buttons
      // disappear when the mouse leaves it.
      const row = opener?.closest('.entry');
      row?.querySelector<HTMLElement>('.entry-more button')?.focus({ preventScroll: true });
      setPopup({ Popup, entryId: entry.id, isAlbum: isAlbum(entry), beside });
    };
    const run =
      typeof action === 'string' ? messageActions.find(({ name }) => name === action)?.run : action;
    const draft = currentDraft();
    run?.(entry, { rockpool, blobs, poolId, draft, tell, succeeds, open, compose, openDialog });
  };
}
