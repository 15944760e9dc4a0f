// The bars and panels for live activities: calls, broadcasts and the shared whiteboard.

import type { Id, PoolView } from '@rockpool/client-core';
import { type ReactNode, useEffect, useLayoutEffect, useRef } from 'react';
import { createPortal } from 'react-dom';
import english from '../../../messages/en/live.json' with { type: 'json' };
import { isolated } from '../../platform/language/isolated.ts';
import { texts } from '../../platform/language/texts.ts';
import { useView } from '../../platform/services.ts';
import { shownName } from '../../ui/distinct-name.ts';
import { Observable, useObservable } from '../../ui/observable.ts';
import { pageError } from '../../ui/own-error.ts';
import { focusFirstOf, focusPane, isFocusLost } from '../focus.ts';
import './live.css';

const t = texts('live', english);

/** This error replaces the engine's reason when a live activity ends because its pool is gone. */
export const POOL_GONE = pageError(t, 'poolGone');

/** True while a call fills the window, so that the messages behind the call are not marked as read. */
export const isConversationCovered = new Observable(false);

/** The DOM elements of all mounted `MiniPanels`. The last one covers the others. */
const miniPanelHosts = new Observable<readonly HTMLElement[]>([]);

/** Shows one line under a pool's header about a running activity that the person can join. */
export function LiveBar(props: {
  readonly icon: ReactNode;
  readonly text: ReactNode;
  readonly children?: ReactNode;
}) {
  return (
    <div className="live-bar">
      {props.icon}
      <p role="status">{props.text}</p>
      {props.children}
    </div>
  );
}

/** Shows each running activity as one line wherever its panel is hidden, so that a microphone is never on unnoticed. */
export function MiniPanels() {
  return <div className="live-briefs" ref={addMiniPanelHost} />;
}

function addMiniPanelHost(place: HTMLDivElement) {
  miniPanelHosts.set([...miniPanelHosts.get(), place]);
  return () => miniPanelHosts.set(miniPanelHosts.get().filter((it) => it !== place));
}

/** Shows an activity in which this page takes part. The panel stays above the conversation, whichever pool is open. */
export function LivePanel(props: {
  readonly title: string;
  /** A line under the title. Screen readers do not announce its changes. */
  readonly facts: ReactNode;
  readonly controls: ReactNode;
  /** The few controls for the one-line version of the panel, which `MiniPanels` shows while the panel is hidden. */
  readonly brief?: ReactNode;
  readonly children?: ReactNode;
}) {
  const { title, brief } = props;
  const panel = useRefocusOnUnmount();
  const place = useObservable(miniPanelHosts).at(-1);
  // The panel takes the focus if the button that opened the panel has disappeared.
  useEffect(() => {
    if (isFocusLost()) panel.current?.focus();
  }, [panel]);
  return (
    <section className="live-panel" aria-label={title} ref={panel} tabIndex={-1}>
      <div className="live-panel-head">
        <div className="live-panel-title">
          <h2>{title}</h2>
          <p className="soft small">{props.facts}</p>
        </div>
        <div className="live-panel-controls">{props.controls}</div>
      </div>
      {props.children}
      {place && brief && createPortal(<MiniPanel title={title}>{brief}</MiniPanel>, place)}
    </section>
  );
}

function MiniPanel({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    <section className="live-brief" aria-label={title} ref={useRefocusOnUnmount()}>
      <p>{title}</p>
      {children}
    </section>
  );
}

/**
 * Returns a ref for an element. If the element is unmounted while it contains the focus, the focus moves to the open
 * dialog or a visible pane.
 */
export function useRefocusOnUnmount<Kind extends HTMLElement = HTMLElement>() {
  const element = useRef<Kind>(null);
  useLayoutEffect(() => {
    const { current } = element;
    return () => {
      if (current?.contains(document.activeElement)) setTimeout(focusWhatIsShown);
    };
  }, []);
  return element;
}

function focusWhatIsShown(): void {
  if (isFocusLost()) focusFirstOf('dialog[open] [data-first]');
  for (const pane of ['conversation', 'details', 'pools'] as const)
    if (isFocusLost()) focusPane(pane);
}

/**
 * Returns a panel's pool, which need not be the open pool. If the person is no longer a member, the pool's last view is
 * returned.
 */
export function usePool(poolId: Id): { pool: PoolView | undefined; isGone: boolean } {
  const { pools, ownPool } = useView();
  const found = [ownPool, ...pools].find((pool) => pool?.id === poolId);
  const last = useRef(found);
  useEffect(() => {
    last.current = found ?? last.current;
  }, [found]);
  return { pool: found ?? last.current, isGone: found === undefined };
}

export function nameOf(pool: PoolView | undefined, userId: Id): string {
  const member = pool?.members.find((it) => it.userId === userId);
  return pool && member ? isolated(shownName(member)) : '';
}
