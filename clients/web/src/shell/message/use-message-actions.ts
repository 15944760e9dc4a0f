// Carries out the actions at the messages of a pool.

import type { ActionResult, FileEntry, Id, Notice, PoolView } from '@rockpool/client-core';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { publicOrigin } from '../../platform/adapters/agent-window.ts';
import { fromEngine } from '../../platform/language/language.ts';
import { pathOf } from '../../platform/place/place.ts';
import { openDialog, places } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { copyText } from '../../ui/copy-text.ts';
import { DEVICE_FAILURE } from '../../ui/use-action.ts';
import type { Draft } from '../composer/draft.ts';
import { focusFirstOf, MESSAGE_FIELD } from '../focus.ts';
import { allowedActions, type Message, partnerOf } from './allowed-actions.ts';
import type { MessageContextValue } from './message-context.ts';
import { rememberEmoji } from './recent-emoji.ts';
import { t } from './texts.ts';

/** A notice of the tone `info` stays until its action has ended. */
const NOTICE_MS = { good: 3_000, bad: 10_000 };

/** The menu, picker or dialog that is open for a message. */
export interface Opened {
  readonly kind: 'menu' | 'react' | 'details' | 'retract' | 'deleteHere';
  readonly entryId: Id;
  readonly beside: DOMRect | undefined;
}

export type Tell = (tone: Notice['tone'], text: string) => void;

export function useMessageActions(pool: PoolView, draft: Draft) {
  const { me, ownPool } = useView();
  const [opened, setOpened] = useState<Opened>();
  // After Back, a narrow screen keeps the conversation behind the list of pools.
  useEffect(() => places.subscribe(() => setOpened(undefined)), []);
  const [notice, setNotice] = useState<Notice>();
  useEffect(() => {
    if (notice === undefined || notice.tone === 'info') return;
    const timer = setTimeout(() => setNotice(undefined), NOTICE_MS[notice.tone]);
    return () => clearTimeout(timer);
  }, [notice]);
  const tell: Tell = (tone, text) => setNotice({ id: 0, tone, text });

  const { userId = '', name = '', sharesSeen = false } = me ?? {};
  const actions = useActions({ poolId: pool.id, userId, draft, tell, setOpened });
  const latest = useRef(actions);
  useLayoutEffect(() => {
    latest.current = actions;
  });
  const { id: poolId, role, rules, alarm, members, ignored } = pool;
  const own = ownPool === undefined ? 'none' : ownPool.id === poolId ? 'this' : 'other';
  const context = useMemo(
    (): MessageContextValue => ({
      poolId,
      me: { userId, name },
      sharesSeen,
      members,
      ignored,
      allowed: (entry) => allowedActions(entry, { role, rules, alarm, members }, own),
      run: (...request) => latest.current.run(...request),
      toggleReaction: (...request) => latest.current.toggleReaction(...request),
    }),
    [poolId, userId, name, sharesSeen, members, ignored, role, rules, alarm, own],
  );
  const notices = notice === undefined ? [] : [notice];
  return { context, opened, close: () => setOpened(undefined), notices, tell };
}

function useActions(host: {
  readonly poolId: Id;
  readonly userId: Id;
  readonly draft: Draft;
  readonly tell: Tell;
  readonly setOpened: (opened: Opened | undefined) => void;
}): Pick<MessageContextValue, 'run' | 'toggleReaction'> {
  const { poolId, userId, draft, tell, setOpened } = host;
  const { rockpool } = useServices();
  const save = useSave(poolId, tell);
  const runForFile = useFileActions(poolId, tell);
  const copy = async (text: string, done: string) =>
    (await copyText(text)) ? tell('good', done) : tell('bad', t('notCopied'));
  const mark = ({ id }: Message, what: 'pin' | 'important' | 'confirm', isOn: boolean) =>
    void succeeds(rockpool.markEntry(poolId, id, what, isOn), tell);
  return {
    toggleReaction({ id, reactions }, emoji) {
      const isOn = !reactions?.some((it) => it.emoji === emoji && it.userIds.includes(userId));
      setOpened(undefined);
      if (isOn) rememberEmoji(emoji);
      void succeeds(rockpool.react(poolId, id, emoji, isOn), tell);
    },
    run(action, entry, opener) {
      // An open menu must return the focus before anything else takes it.
      flushSync(() => setOpened(undefined));
      if (entry.kind === 'file' && runForFile(action, entry)) return;
      switch (action) {
        case 'deleteHere':
        case 'menu':
        case 'react':
        case 'details':
        case 'retract': {
          // From the menu, the focus has returned to the button that opened it.
          const beside = (opener ?? document.activeElement)?.getBoundingClientRect();
          // The focus returns there. The other buttons of a row go away with the pointer.
          const row = opener?.closest('.entry');
          row?.querySelector<HTMLElement>('.entry-more button')?.focus({ preventScroll: true });
          return setOpened({ kind: action, entryId: entry.id, beside });
        }
        case 'reply':
        case 'whisper':
        case 'edit':
          // Each of them would discard the edit.
          if (draft.edit?.text !== draft.edit?.original) tell('bad', t('editUnsaved'));
          else flushSync(() => compose(action, entry, draft));
          return focusFirstOf(MESSAGE_FIELD);
        case 'copy':
          return entry.kind === 'text' && void copy(entry.text, t('copied'));
        case 'copyLink':
          return void copy(publicOrigin() + pathOf({ poolId, entryId: entry.id }), t('linkCopied'));
        case 'save':
          return void save(entry);
        case 'pin':
        case 'important':
        case 'confirm':
          return mark(entry, action, true);
        case 'unpin':
          return mark(entry, 'pin', false);
        case 'unconfirm':
          return mark(entry, 'confirm', false);
        case 'unmark':
          return mark(entry, 'important', false);
        case 'seen':
          return void succeeds(rockpool.markSeen(poolId, entry.id), tell);
      }
    },
  };
}

/** A reply to a whisper goes to its other person. Nothing here ends whispering. */
function compose(action: 'reply' | 'whisper' | 'edit', entry: Message, draft: Draft): void {
  if (action === 'whisper') draft.to(entry.author.userId).open();
  else if (action === 'reply') {
    const answer = draft.to(partnerOf(entry) ?? draft.whisperTo);
    answer.open();
    answer.reply(entry.id);
  } else if (entry.kind === 'text') {
    draft.setEdit({ entryId: entry.id, text: entry.text, original: entry.text });
  }
}

/** The function returns false for other actions, and if the person must confirm first. */
function useFileActions(poolId: Id, tell: Tell) {
  const { rockpool } = useServices();
  return (action: string, { id, transfer }: FileEntry): boolean => {
    const isOnlyCopy = transfer.completeOn <= 1;
    if (action === 'fileLink') openDialog(`file-link/${id}`);
    else if (action === 'fetch') void succeeds(rockpool.fetchFile(poolId, id), tell);
    else if (action === 'keep' || action === 'unkeep') {
      void succeeds(rockpool.keepFile(poolId, id, action === 'keep'), tell);
    } else if (action === 'cancelDownload' || (action === 'deleteHere' && !isOnlyCopy)) {
      void succeeds(rockpool.deleteFileHere(poolId, id), tell);
    } else return false;
    return true;
  };
}

/** Copies a message to "My devices". A double click makes one copy. */
function useSave(poolId: Id, tell: Tell) {
  const { rockpool } = useServices();
  const last = useRef<{ readonly id: Id; readonly untilMs: number }>(undefined);
  return async ({ id, kind }: Message) => {
    if (last.current?.id === id && Date.now() < last.current.untilMs) return;
    last.current = { id, untilMs: Number.POSITIVE_INFINITY };
    if (kind === 'file') tell('info', t('saving'));
    const isSaved = await succeeds(rockpool.saveEntry(poolId, id), tell);
    last.current = isSaved ? { id, untilMs: Date.now() + NOTICE_MS.good } : undefined;
    if (isSaved) tell('good', t('saved'));
  };
}

async function succeeds(action: Promise<ActionResult<unknown>>, tell: Tell): Promise<boolean> {
  const result = await action.catch(() => ({ ok: false, error: DEVICE_FAILURE }) as const);
  if (!result.ok) {
    tell('bad', `${fromEngine(result.error.message)} ${fromEngine(result.error.remedy)}`);
  }
  return result.ok;
}
