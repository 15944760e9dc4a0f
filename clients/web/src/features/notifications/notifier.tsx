// Announces new messages and finished downloads through notifications, the page's title and the app's badge.

import { type ClientView, type Id, isUnread } from '@rockpool/client-core';
import {
  callUpdate,
  fixedSentenceOf,
  hasExpired,
  isQuietNow,
  levelOf,
  summaryOf,
  UpdateWatcher,
  unreadCount,
  withdrawnIds,
} from '@rockpool/client-core/updates';
import { ALBUM_FILES_MAX } from '@rockpool/protocol/limits';
import { useEffect, useEffectEvent, useMemo, useState } from 'react';
import { createPortal } from 'react-dom';
import messageEnglish from '../../../messages/en/message.json' with { type: 'json' };
import english from '../../../messages/en/notifications.json' with { type: 'json' };
import ringingEnglish from '../../../messages/en/ringing.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import {
  changeSubscription,
  closeNotifications,
  notifyingWorker,
  takeOpenedPath,
} from '../../platform/adapters/notifications.ts';
import { texts } from '../../platform/language/texts.ts';
import { logged } from '../../platform/log.ts';
import { goTo, usePlace } from '../../platform/place/use-place.ts';
import { RECORDS_PUSHED, SUBSCRIPTION_CHANGED } from '../../platform/service-worker/build.ts';
import {
  type About,
  changeState,
  type Notifying,
  type Preferences,
  saveState,
  setBadge,
  showMessage,
  showUpdate,
} from '../../platform/service-worker/notifications.ts';
import { useServices, useView } from '../../platform/services.ts';
import { albumKey } from '../../shell/message/albums.ts';
import { beginningOf } from '../../shell/message/quote.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { fileName } from '../../ui/file-name.ts';
import { poolName } from '../../ui/pool-name.ts';
import { useSteadyUnreadCount } from '../../ui/use-lasting.ts';
import { usePageInUse } from '../../ui/use-screen.ts';
import { lineWords } from '../events/menu-texts.ts';
import { subscribe, unsubscribe } from './push-subscription.ts';
import { applyPushedRecords, mayJoinYet } from './pushed-records.ts';
import {
  type PushState,
  setSetting,
  useNotificationSettings,
  useRestoredChoices,
  useSetting,
} from './settings.ts';

const t = texts('notifications', english);
const ofMessages = texts('message', messageEnglish);
const ofRinging = texts('ringing', ringingEnglish);

const NOTICE_MS = 6_000;
/** On a borrowed computer nothing is announced, because the system and the browser's history would keep a record. */
export function Notifier() {
  const { me } = useView();
  const hasChoices = useRestoredChoices();
  return me?.temporaryUntilMs === undefined && hasChoices && <OwnNotifier />;
}

function OwnNotifier() {
  const { lock, runsEngine } = useServices();
  const view = useView();
  const { isOn, hidesText } = useNotificationSettings();
  const hasNoLock = lock === undefined;
  const showsText = isOn && !hidesText && hasNoLock;
  const isInUse = usePageInUse();
  const unread = useSteadyUnreadCount(unreadCount(view, albumKey), isInUse);
  const { poolId, pane } = usePlace();
  const shown = [view.ownPool, ...view.pools].find((pool) => poolId && pool?.id === poolId);
  // A locked browser leaves the pool's name out of the title, because the browser's history stores titles unencrypted.
  const name = lock === undefined ? shown && poolName(shown) : undefined;
  const expiryMs = view.me?.devices.find(({ isThis }) => isThis)?.expiryMs;
  const chats = useMemo(() => chatsByDevice(hasNoLock ? view.pools : []), [hasNoLock, view.pools]);
  const [ownId, ownName = ''] =
    hasNoLock && view.ownPool ? [view.ownPool.id, poolName(view.ownPool)] : [];
  useTitle(unread, view.pools.some((pool) => pool.incomingCall) ? t('call.ringing') : name);
  usePush(isOn);
  useClickedNotification(isOn && isInUse && !isAgentWindow);
  usePushedRecords(view);
  useCloseNotifications(isOn, view, isInUse && pane === undefined ? shown?.id : undefined);
  useEffect(() => {
    const ownPool = ownId === undefined ? undefined : { id: ownId, name: ownName };
    if (runsEngine && isOn)
      saveState(
        { ...workerPreferences(showsText), unread, expiryMs, chats: JSON.parse(chats), ownPool },
        hasNoLock,
      ).catch(logged('The state for notifications was not stored.'));
    if (runsEngine) setBadge(unread);
  }, [runsEngine, isOn, showsText, unread, hasNoLock, expiryMs, chats, ownId, ownName]);
  const downloaded = useUpdateNotifications(isOn, showsText);
  const notices = document.querySelector('.notices');
  if (downloaded === undefined || notices === null) return null;
  return createPortal(<p className="notice">{t('downloaded', downloaded)}</p>, notices);
}

/**
 * Maps the device ids of chat partners to chat ids. The result is JSON, so that a new view with the same chats compares
 * equal and causes no write.
 */
function chatsByDevice(pools: ClientView['pools']): string {
  const pairs = pools.flatMap(({ id, chat, members }) => {
    const partner = chat && members.find(({ userId }) => userId === chat.partner.userId);
    return partner?.devices.map(({ deviceId }) => [deviceId, id]) ?? [];
  });
  return JSON.stringify(Object.fromEntries(pairs));
}

/** The service worker has no translations of its own, so it gets these templates to fill in while no page is open. */
function workerPreferences(showsText: boolean): Preferences {
  const slots = { author: '{author}', text: '{text}' };
  const words = { text: t('message', slots), file: t('file', slots), hidden: t('hiddenMessage') };
  const calls = {
    ringing: t('call.ringing'),
    missed: t('call.missed'),
    answered: t('call.answered'),
  };
  const counted = (kind: 'photos' | 'videos') =>
    Array.from({ length: ALBUM_FILES_MAX }, (_, at) =>
      ofMessages(`pictures.${kind}`, { count: at + 1 }),
    );
  const subjects = {
    photos: counted('photos'),
    videos: counted('videos'),
    voice: [ofMessages('voiceMessage')],
    deleted: [t('deleted')],
    added: [t('added')],
    join: [t('joined')],
    test: [t('test.body')],
  };
  // Only a service worker's notifications can have buttons.
  const answers = !isAgentWindow && {
    answers: { accept: ofRinging('accept'), decline: ofRinging('decline') },
  };
  return {
    showsText,
    words,
    calls,
    subjects,
    sayings: {
      newDevice: t('says.newDevice'),
      written: t('hiddenMessage'),
      owner: t('says.owner'),
      anew: t('says.anew'),
    },
    ...answers,
    eventLines: lineWords(),
    paused: t('pushPaused'),
    unsent: t('unsent'),
  };
}

function useClickedNotification(isLookedAt: boolean): void {
  useEffect(() => {
    if (!isLookedAt) return;
    const take = () => takeOpenedPath().catch(logged('The chosen notification was not read.'));
    void take().then((path) => {
      if (path !== undefined) location.hash = new URL(path, location.href).hash;
    });
    // The service worker stores the path of a clicked notification. If it also sends `open`, the page navigates there
    // at once, so the stored path is discarded to avoid going there again later.
    const onMessage = ({ data }: MessageEvent) => data.type === 'open' && void take();
    navigator.serviceWorker?.addEventListener('message', onMessage);
    return () => navigator.serviceWorker?.removeEventListener('message', onMessage);
  }, [isLookedAt]);
}

function useTitle(count: number, pool: string | undefined): void {
  useEffect(() => {
    const before = document.title;
    const title = pool === undefined ? before : t('titleWithPool', { pool, title: before });
    document.title = count === 0 ? title : t('titleWithCount', { count, title });
    return () => {
      document.title = before;
    };
  }, [count, pool]);
}

/**
 * Closes the notifications for the pool that is on the screen, and for messages that were read on any device, were
 * withdrawn or have expired.
 */
function useCloseNotifications(isOn: boolean, view: ClientView, seenId: Id | undefined): void {
  const { pools, ownPool } = view;
  const close = useEffectEvent(() =>
    closeNotifications(({ poolId, entryId, timeMs, isDownload, isUnsent }) => {
      if (isUnsent) return document.visibilityState === 'visible';
      const pool = [ownPool, ...pools].find(
        (it) => it && [it.id, ...(it.chat?.replaces ?? [])].includes(poolId ?? ''),
      );
      if (!isOn || poolId === undefined) return true;
      if (pool === undefined) return !mayJoinYet(view, poolId, timeMs);
      if (pool.id === seenId) return true;
      if (entryId !== undefined && withdrawnIds(pool).includes(entryId)) return true;
      if (timeMs !== undefined && hasExpired(pool, timeMs, Date.now())) return true;
      // A push may come long before its message, so a notification is closed only once the message has arrived and been
      // read.
      return !isDownload && pool.entries.some(({ id }) => id === entryId && !isUnread(pool, id));
    }, pageNotifier),
  );
  const all = useMemo(() => (ownPool ? [ownPool, ...pools] : pools), [ownPool, pools]);
  const read = all.map(({ unread, entries }) => (unread === 0 ? entries.at(-1)?.id : unread));
  const withdrawn = useMemo(() => (isOn ? all.flatMap(withdrawnIds) : []), [isOn, all]);
  // When a message expires, the number of unread messages or of files changes, which makes the effect run again.
  const kept = all.map((pool) => [pool.unread, pool.files.length]);
  const state = [isOn, seenId, ...read, ...withdrawn, ...kept].join();
  useEffect(() => {
    if (state) close().catch(logged('Notifications were not closed.'));
  }, [state]);
  // A push may also arrive after its message was read on this device.
  useEffect(() => {
    const onMessage = ({ data }: MessageEvent) =>
      data.type === RECORDS_PUSHED && close().catch(logged('Notifications were not closed.'));
    navigator.serviceWorker?.addEventListener('message', onMessage);
    return () => navigator.serviceWorker?.removeEventListener('message', onMessage);
  }, []);
}

/**
 * Shows notifications for new messages and finished downloads. A download that finishes while the page is visible is
 * returned instead, for a notice inside the page.
 */
function useUpdateNotifications(isOn: boolean, showsText: boolean) {
  const { rockpool, runsEngine, seenPools } = useServices();
  const [downloaded, setDownloaded] = useState<{ readonly name: string }>();
  const tell = useEffectEvent(async (watcher: UpdateWatcher) => {
    const view = rockpool.view();
    const { messages, downloads } = watcher.next(view, Date.now());
    const download = downloads.at(-1);
    const isVisible = document.visibilityState === 'visible';
    if (download !== undefined && isVisible) setDownloaded({ name: fileName(download.entry) });
    const tells = isOn && (runsEngine || isAgentWindow);
    if (!tells || (messages.length === 0 && download === undefined)) return;
    const seen = seenPools();
    const worker = isQuietNow(view, Date.now())
      ? undefined
      : (pageNotifier ?? (await notifyingWorker()));
    if (worker === undefined) return;
    for (const { pool, entry } of messages.filter(({ pool }) => !seen.includes(pool.id))) {
      const { entryId, text, subject } = summaryOf(entry, pool.entries);
      const isFile = entry.kind === 'file' && entryId === entry.id;
      const author = pool.chat ? poolName(pool) : shownName(entry.author);
      const message = {
        kind: isFile ? 'file' : 'text',
        poolName: entry.whisperTo ? author : poolName(pool),
        author,
        text: isFile ? beginningOf(entry) : text,
        subject,
        says: fixedSentenceOf(entry),
        call: callUpdate(pool, entry),
      } as const;
      // A page that is in use rings by itself, so an incoming call needs no notification.
      if (message.call === 'ringing' && isVisible && document.hasFocus()) continue;
      const about = { poolId: pool.id, entryId, timeMs: entry.timeMs };
      await showMessage(worker, about, message, workerPreferences(showsText));
    }
    if (!download || isVisible || seen.length > 0 || levelOf(download.pool) === 'none') return;
    const { pool, entry } = download;
    await showUpdate(
      worker,
      { poolId: pool.id, entryId: entry.id, timeMs: entry.timeMs, isDownload: true },
      showsText
        ? { title: poolName(pool), body: t('downloaded', { name: fileName(entry) }) }
        : { body: t('hiddenDownload') },
    );
  });
  useEffect(() => {
    const watcher = new UpdateWatcher();
    watcher.next(rockpool.view(), Date.now());
    return rockpool.subscribe(
      () => void tell(watcher).catch(logged('A notification was not shown.')),
    );
  }, [rockpool]);
  useEffect(() => {
    const timer = downloaded && setTimeout(() => setDownloaded(undefined), NOTICE_MS);
    return () => clearTimeout(timer);
  }, [downloaded]);
  return downloaded;
}

const RETRY_FIRST_MS = 2_000;
const RETRY_MAX_MS = 10 * 60_000;

/** Subscribes to Web Push after each reconnection, because the servers may have another push key by then. */
function usePush(isOn: boolean): void {
  const { rockpool, runsEngine } = useServices();
  const isOnline = useView().server.status === 'online';
  useEffect(() => {
    if (!runsEngine || (isOn && !isOnline)) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isCurrent = true;
    let isChecked = false;
    const change = async (retryMs: number) => {
      if (!isCurrent) return;
      if (!isOn) return unsubscribe(rockpool, (await notifyingWorker())?.pushManager);
      const worker = await navigator.serviceWorker.ready;
      const state = await subscribe(rockpool, worker.pushManager, isChecked).catch(
        (): PushState => 'failed',
      );
      isChecked ||= state === 'on';
      const clock = await rockpool.clockAheadMs();
      if (clock.ok) await changeState((it) => it && { ...it, clockAheadMs: clock.value });
      setSetting('push', state);
      if (state === 'failed')
        timer = setTimeout(() => enqueueChange(Math.min(4 * retryMs, RETRY_MAX_MS)), retryMs);
    };
    const enqueueChange = (retryMs: number) => changeSubscription(() => change(retryMs));
    const onMessage = ({ data }: MessageEvent) => {
      if (data.type === SUBSCRIPTION_CHANGED) enqueueChange(RETRY_FIRST_MS);
    };
    navigator.serviceWorker?.addEventListener('message', onMessage);
    enqueueChange(RETRY_FIRST_MS);
    return () => {
      navigator.serviceWorker?.removeEventListener('message', onMessage);
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [rockpool, runsEngine, isOn, isOnline]);
}

/**
 * Passes the records that the service worker has stored from pushes to the engine. This runs whenever the number of
 * pools or the connection to the servers changes, and when the worker reports more records.
 */
function usePushedRecords({ me, pools, server }: ClientView): void {
  const { rockpool, runsEngine } = useServices();
  const hasChosen = useSetting('choice') !== null;
  const mayHaveSome = runsEngine && hasChosen && !isAgentWindow;
  const state =
    mayHaveSome &&
    me !== undefined &&
    `${pools.flatMap(({ id, chat }) => [id, ...(chat?.replaces ?? [])]).length} ${server.status}`;
  useEffect(() => {
    if (!state) return;
    const take = () =>
      applyPushedRecords(rockpool, changeState).catch(logged('Pushed records were not read.'));
    const onMessage = ({ data }: MessageEvent) => data.type === RECORDS_PUSHED && void take();
    navigator.serviceWorker?.addEventListener('message', onMessage);
    void take();
    return () => navigator.serviceWorker?.removeEventListener('message', onMessage);
  }, [rockpool, state]);
}

/**
 * The open notifications of the desktop app's window, by tag. The window has no service worker (ADR 0045), so the page
 * shows them itself.
 */
const shown = new Map<string, Notification>();

const windowNotifications: Notifying = {
  async showNotification(title, options) {
    const notification = new Notification(title, options);
    const { tag } = notification;
    const { poolId, entryId }: About = options?.data ?? {};
    shown.set(tag, notification);
    notification.onclose = () => shown.get(tag) === notification && shown.delete(tag);
    notification.onclick = () => {
      notification.close();
      focus();
      goTo({ poolId, entryId });
    };
  },
  getNotifications: async ({ tag } = {}) =>
    [...shown.values()].filter((it) => tag === undefined || it.tag === tag),
};

// The notifications are closed with the page, because a click on one would then lead nowhere.
addEventListener('pagehide', () => {
  for (const notification of shown.values()) notification.close();
});

/** If this is undefined, the service worker shows the notifications. */
const pageNotifier = isAgentWindow ? windowNotifications : undefined;
