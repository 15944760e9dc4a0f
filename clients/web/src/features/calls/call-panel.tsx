// Shows this page's call, either filling the window or as a panel above the conversation.

import { Maximize2, Minimize2, X } from 'lucide-react';
import { type ReactNode, useEffect, useLayoutEffect, useRef } from 'react';
import { createPortal } from 'react-dom';
import { isolated } from '../../platform/language/isolated.ts';
import {
  isConversationCovered,
  LivePanel,
  MiniPanels,
  POOL_GONE,
  usePool,
  useRefocusOnUnmount,
} from '../../shell/live/live-frames.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useObservable } from '../../ui/observable.ts';
import { poolName } from '../../ui/pool-name.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { CompactControls, HangUpButton, MediaControls, usePushToTalk } from './call-controls.tsx';
import { CallFacts, CallNotices } from './call-notices.tsx';
import { FloatButton, FloatingVideo, Voices } from './call-output.tsx';
import { type CallProps, CallTiles } from './call-tiles.tsx';
import { type Calling, calling } from './calling.ts';
import { t } from './texts.ts';
import './call.css';

interface ViewProps extends CallProps {
  readonly title: string;
  readonly floatButton: ReactNode;
}

export function CallPanel() {
  const call = useObservable(calling);
  // This component unmounts when the person signs out. The page then leaves the call.
  useEffect(() => () => calling.get()?.leave(), []);
  return call && <Panel key={call.poolId} call={call} />;
}

function Panel({ call }: { readonly call: Calling }) {
  const { isLarge, isPreview, error } = useObservable(call.state);
  const { pool, isGone } = usePool(call.poolId);
  const video = useRef<HTMLVideoElement>(null);
  useLeaveGuard(error === undefined && !isPreview);
  useWakeLock(error === undefined);
  usePushToTalk(call.media);
  const title = t(pool?.chat ? 'titleOfChat' : 'title', {
    pool: pool ? isolated(poolName(pool)) : '',
  });
  if (error !== undefined) {
    const close = <Button onClick={() => call.leave()}>{t('close')}</Button>;
    return (
      <LivePanel title={title} facts="" controls={close}>
        <Failure error={isGone ? POOL_GONE : error} />
      </LivePanel>
    );
  }
  const View = isLarge ? LargeCall : SmallCall;
  return (
    <>
      <View {...{ call, pool, title }} floatButton={<FloatButton {...{ call, video }} />} />
      <Voices call={call} />
      <FloatingVideo {...{ call, video }} />
    </>
  );
}

function SmallCall({ call, pool, title, floatButton }: ViewProps) {
  const { partners } = useObservable(call.state);
  const { sent } = useObservable(call.media.state);
  // An audio-only call hides its tiles, to leave space for the messages. They are still shown while somebody is not
  // connected, because that person's tile says so.
  const showsTiles =
    [sent, ...partners].some((it) => it.hasCamera || it.hasScreen) ||
    partners.some(({ phase }) => phase !== 'connected');
  const enlarge = () => call.state.change({ isLarge: true });
  const last = (
    <>
      <IconButton label={t('enlarge')} icon={<Maximize2 />} onClick={enlarge} />
      <HangUpButton call={call} />
    </>
  );
  return (
    <LivePanel
      title={title}
      facts={<CallFacts {...{ call, pool }} />}
      brief={
        <>
          <CompactControls media={call.media} />
          {last}
        </>
      }
      controls={
        <>
          <CompactControls media={call.media} />
          {floatButton}
          {last}
        </>
      }
    >
      <CallNotices {...{ call, pool }} />
      {showsTiles && <CallTiles {...{ call, pool }} />}
    </LivePanel>
  );
}

function LargeCall({ call, pool, title, floatButton }: ViewProps) {
  const { isPreview } = useObservable(call.state);
  const dialog = useCoveringDialog();
  const close = () => (isPreview ? call.leave() : call.state.change({ isLarge: false }));
  return createPortal(
    <dialog
      ref={dialog}
      className="call-window"
      aria-label={title}
      // React also bubbles the `close` event of the nested devices dialog, so the handler checks that this dialog has
      // closed.
      onClose={({ currentTarget }) => currentTarget.open || close()}
    >
      <header>
        <IconButton
          label={t(isPreview ? 'close' : 'shrink')}
          icon={isPreview ? <X /> : <Minimize2 />}
          onClick={close}
        />
        <div className="live-panel-title">
          <h2 tabIndex={-1}>{title}</h2>
          <p className="soft small">
            <CallFacts {...{ call, pool }} />
            {!!pool?.unread && ` · ${t('unread', { count: pool.unread })}`}
          </p>
        </div>
        {floatButton}
      </header>
      <CallNotices {...{ call, pool }} />
      <CallTiles {...{ call, pool }} />
      <div className="call-controls">
        <MediaControls media={call.media} />
        {isPreview ? (
          <Button
            variant="primary"
            onClick={() => {
              dialog.current?.querySelector('h2')?.focus();
              call.begin();
            }}
          >
            {t(pool?.callers ? 'joinNow' : 'startNow')}
          </Button>
        ) : (
          <HangUpButton call={call} />
        )}
      </div>
      <MiniPanels />
    </dialog>,
    document.body,
  );
}

/** A modal dialog keeps the focus inside, and closes with Escape and with Back on Android. */
function useCoveringDialog() {
  const dialog = useRefocusOnUnmount<HTMLDialogElement>();
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    element?.querySelector('h2')?.focus();
    isConversationCovered.set(true);
    return () => {
      isConversationCovered.set(false);
      element?.close();
    };
  }, [dialog]);
  return dialog;
}
