// What several screens of shared folders are made of.

import type { ActionError } from '@rockpool/client-core';
import { FOLDER_ROWS_MAX, type FolderPage } from '@rockpool/client-core/window';
import { CircleCheck } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { t } from './texts.ts';

const ROWS_AT_ONCE = 50;

/** Undefined if this person is not in the pool any more. */
export function usePool(poolId: string) {
  const { pools, ownPool } = useView();
  return [ownPool, ...pools].find((it) => it?.id === poolId);
}

export function usePoolName(poolId: string): string | undefined {
  const pool = usePool(poolId);
  return pool && poolName(pool);
}

/** A line of a list. With `onOpen`, its name is a button that covers the line. */
export function Row(props: {
  readonly icon: ReactNode;
  readonly name: string;
  readonly facts: string;
  readonly onOpen?: (() => void) | undefined;
  readonly children?: ReactNode;
}) {
  const name = <bdi>{props.name}</bdi>;
  return (
    <li className="synced-row">
      {props.icon}
      <div className="synced-words">
        {props.onOpen ? (
          <button type="button" className="synced-open" onClick={props.onOpen}>
            {name}
          </button>
        ) : (
          <strong>{name}</strong>
        )}
        {props.facts !== '' && <span className="soft small">{props.facts}</span>}
      </div>
      {props.children}
    </li>
  );
}

export interface Listed<Row> {
  readonly page: FolderPage<Row> | undefined;
  readonly error: Omit<ActionError, 'code'> | undefined;
  readonly showMore: (() => void) | undefined;
}

/** How many rows of a list are wanted. */
export function useRowCount(page: FolderPage<unknown> | undefined) {
  const [count, setCount] = useState(ROWS_AT_ONCE);
  const hasMore = (page?.total ?? 0) > count && count < FOLDER_ROWS_MAX;
  const showMore = () => setCount(Math.min(2 * count, FOLDER_ROWS_MAX));
  return { count, showMore: hasMore ? showMore : undefined };
}

export function List<Item>(props: {
  readonly label: string;
  readonly listed: Listed<Item>;
  readonly empty: string;
  readonly children: (item: Item, at: number) => ReactNode;
}) {
  const { page, error, showMore } = props.listed;
  if (error !== undefined) return <Failure error={error} />;
  if (page === undefined) return <p className="synced-empty soft">{t('loading')}</p>;
  if (page.total === 0) return <p className="synced-empty soft">{props.empty}</p>;
  const rest = page.total - page.rows.length;
  return (
    <div>
      <ul aria-label={props.label}>{page.rows.map(props.children)}</ul>
      {rest > 0 && (
        <div className="synced-more">
          <span className="soft small">{t('more', { count: rest })}</span>
          {showMore && (
            <Button variant="quiet" onClick={showMore}>
              {t('showMore')}
            </Button>
          )}
        </div>
      )}
    </div>
  );
}

/** Says what a button has done. It takes the focus, because that button is about to disappear. */
export function Outcome({ text }: { readonly text: string | undefined }) {
  const element = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    if (text !== undefined) element.current?.focus();
  }, [text]);
  return (
    text !== undefined && (
      <p ref={element} className="synced-outcome" tabIndex={-1}>
        <CircleCheck aria-hidden="true" />
        <span>{text}</span>
      </p>
    )
  );
}

/** Something about the folder that the person should know, with the buttons that deal with it. */
export function Note(props: { readonly text: ReactNode; readonly children?: ReactNode }) {
  return (
    <div className="synced-note">
      <p>{props.text}</p>
      {props.children}
    </div>
  );
}

/** The first words of a screen. They take the focus, so that a key press for the screen before has no effect. */
export function Lead({ children }: { readonly children: ReactNode }) {
  return (
    <p data-first tabIndex={-1}>
      {children}
    </p>
  );
}
