// The components and hooks that several screens of shared folders use.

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

/** Returns undefined if this person is no longer in the pool. */
export function usePool(poolId: string) {
  const { pools, ownPool } = useView();
  return [ownPool, ...pools].find((it) => it?.id === poolId);
}

export function usePoolName(poolId: string): string | undefined {
  const pool = usePool(poolId);
  return pool && poolName(pool);
}

/** A row of a list. With `onOpen`, the row's name is a button that covers the whole row. */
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

/** Returns how many rows of a list to request, and a function that requests more. */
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

/** Reports the result of a button's action. The text gets the focus, because the button is about to disappear. */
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

/** A notice about the folder, with the buttons that deal with it. */
export function FolderNotice(props: { readonly text: ReactNode; readonly children?: ReactNode }) {
  return (
    <div className="synced-note">
      <p>{props.text}</p>
      {props.children}
    </div>
  );
}

/** The first paragraph of a screen. It gets the focus, so that a key press meant for the previous screen has no effect. */
export function Lead({ children }: { readonly children: ReactNode }) {
  return (
    <p data-first tabIndex={-1}>
      {children}
    </p>
  );
}
