import type { Id, PoolView } from '@rockpool/client-core';
import type { ReactNode, Ref } from 'react';
import { useView } from '../../services.ts';
import './live.css';

/** One line under a pool's header: something runs there, and the person can take part. */
export function LiveBar(props: {
  readonly icon: ReactNode;
  readonly text: ReactNode;
  readonly children: ReactNode;
}) {
  return (
    <div className="live-bar">
      {props.icon}
      <p role="status">{props.text}</p>
      {props.children}
    </div>
  );
}

/** Something in which this page takes part. It stays above the conversation, whichever pool is open. */
export function LivePanel(props: {
  readonly title: string;
  /** A line under the title, whose changes are not read out. */
  readonly facts: ReactNode;
  readonly controls: ReactNode;
  readonly children?: ReactNode;
  readonly ref?: Ref<HTMLElement>;
}) {
  return (
    <section className="live-panel" aria-label={props.title} ref={props.ref} tabIndex={-1}>
      <div className="live-panel-head">
        <div className="live-panel-title">
          <h2 dir="auto">{props.title}</h2>
          <p className="soft small">{props.facts}</p>
        </div>
        <div className="live-panel-controls">{props.controls}</div>
      </div>
      {props.children}
    </section>
  );
}

/** The pool of a panel, which need not be the open one. */
export function usePool(poolId: Id): PoolView | undefined {
  const { pools, ownPool } = useView();
  return [ownPool, ...pools].find((pool) => pool?.id === poolId);
}
