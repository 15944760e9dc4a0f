// The administrator's searchable list of accounts, with the actions on each account.

import type { AccountPage } from '@rockpool/protocol';
import { useEffect, useMemo, useRef, useState } from 'react';
import { fromEngine } from '../../platform/language/language.ts';
import { rich } from '../../platform/language/rich.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { DeleteDialog, InviteButton, LabelDialog, PromoteDialog } from './account-dialogs.tsx';
import { t } from './texts.ts';
import { usePolledAnswer } from './use-current.ts';

const ID_PREFIX = /^[0-9a-f]{0,16}$/;
const LABELS_SHOWN_MAX = 20;

/**
 * Returns names by account id. A name is the label that this administrator gave the account or, failing that, the
 * account's name in a pool that both are in.
 */
function useNames(): Readonly<Record<string, string>> {
  const { rockpool } = useServices();
  const { me, pools } = useView();
  const [known, setKnown] = useState({});
  const names = pools.flatMap(({ members }) => members.map(({ name }) => name)).join();
  useEffect(() => {
    if (names !== '') void rockpool.accountNames().then((it) => it.ok && setKnown(it.value));
  }, [rockpool, names]);
  return { ...known, ...me?.accountLabels };
}

export function AccountList() {
  const names = useNames();
  const [typed, setTyped] = useState('');
  /** The first account id of every page from the second to the current page. */
  const [starts, setStarts] = useState<readonly string[]>([]);
  const heading = useRef<HTMLHeadingElement>(null);
  const id = typed.trim().toLowerCase();
  const isId = ID_PREFIX.test(id);
  const prefix = isId ? id : '';
  const from = starts.at(-1) ?? prefix;
  const request = useMemo(() => ({ op: 'accounts', prefix, from }) as const, [prefix, from]);
  const { page, error, refresh } = usePolledAnswer(request);
  const { accounts = [], next } = (isId && page) || {};
  const labelled = Object.entries(names)
    .filter(
      ([account, label]) =>
        id !== '' && !account.startsWith(id) && label.toLowerCase().includes(id),
    )
    .slice(0, LABELS_SHOWN_MAX);
  const onButtonGone = async () => {
    await refresh();
    heading.current?.focus();
  };
  const search = (text: string) => {
    setTyped(text);
    setStarts([]);
  };
  const turnTo = (pages: readonly string[]) => {
    setStarts(pages);
    heading.current?.focus();
  };
  const count = t('accountCount', { count: accounts.length + labelled.length });
  const found =
    next === undefined && starts.length === 0 ? count : t('page', { number: starts.length + 1 });
  return (
    <section>
      <h3 ref={heading} tabIndex={-1}>
        {t('accounts')}
      </h3>
      <InviteButton />
      <TextField
        label={t('find')}
        type="search"
        spellCheck={false}
        hint={t('findHint')}
        value={typed}
        onChange={({ target }) => search(target.value)}
      />
      <ul className="admin-accounts" aria-label={t('accounts')}>
        {labelled.map(([account, label]) => (
          <li key={`labelled ${account}`}>
            <p>
              <strong>
                <bdi>{label}</bdi>
              </strong>{' '}
              <code>{account}</code>
            </p>
            <Button
              aria-label={t('show.account', { id: account })}
              onClick={() => {
                search(account);
                heading.current?.focus();
              }}
            >
              {t('show')}
            </Button>
          </li>
        ))}
        {accounts.map((account) => (
          <AccountRow
            key={account.id}
            account={account}
            name={names[account.id]}
            onChanged={refresh}
            onButtonGone={onButtonGone}
          />
        ))}
      </ul>
      <div className="admin-actions">
        {starts.length > 0 && (
          <Button onClick={() => turnTo(starts.slice(0, -1))}>{t('previousPage')}</Button>
        )}
        {next !== undefined && next !== from && (
          <Button onClick={() => turnTo([...starts, next])}>{t('nextPage')}</Button>
        )}
        <p role="status" className="soft small">
          {(error && fromEngine(error, 'message')) ??
            (page && (accounts.length + labelled.length === 0 ? t('noneFound') : found))}
        </p>
      </div>
    </section>
  );
}

function AccountRow(props: {
  readonly account: AccountPage['accounts'][number];
  readonly name: string | undefined;
  readonly onChanged: () => Promise<void>;
  readonly onButtonGone: () => Promise<void>;
}) {
  const { id, devices, pools, createdMs, lastUse, state, admin } = props.account;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const label = useView().me?.accountLabels?.[id];
  const [dialog, setDialog] = useState<'label' | 'delete' | 'promote'>();
  const forDialog = { id, label, name: props.name, onClose: () => setDialog(undefined) };
  const op = state === 'suspended' ? 'resume' : 'suspend';
  // The button stays enabled during the request, because a disabled button would lose the focus.
  const change = async () => {
    if (busy) return;
    await run(() => rockpool.administer({ op, account: id }));
    await props.onChanged();
  };
  return (
    <li>
      <div>
        <p>
          <strong>
            <bdi>{props.name}</bdi>
          </strong>{' '}
          <code>{id}</code> {admin === 1 && <span className="small">{t('administrator')} </span>}
          <strong className="small" aria-live="polite">
            {state !== 'active' && t(`account.${state}`)}
          </strong>
        </p>
        <p className="soft small">
          {rich(t, 'accountFacts', {
            devices,
            pools,
            created: <time>{new Date(createdMs).toISOString().slice(0, 10)}</time>,
            used: <time>{lastUse}</time>,
          })}
        </p>
      </div>
      <div className="admin-actions">
        <Button
          variant="quiet"
          aria-label={t('label.account', { id })}
          onClick={() => setDialog('label')}
        >
          {t('label')}
        </Button>
        {admin === 0 && state === 'active' && (
          <Button
            variant="quiet"
            aria-label={t('promote.account', { id })}
            onClick={() => setDialog('promote')}
          >
            {t('promote')}
          </Button>
        )}
        {admin === 0 && (
          <Button
            variant="quiet"
            aria-label={t('delete.account', { id })}
            onClick={() => setDialog('delete')}
          >
            {t('delete')}
          </Button>
        )}
        {(state === 'suspended' || (state === 'active' && admin === 0)) && (
          <Button aria-label={t(`${op}.account`, { id })} onClick={change}>
            {t(op)}
          </Button>
        )}
      </div>
      {dialog === 'label' && <LabelDialog {...forDialog} />}
      {dialog === 'promote' && <PromoteDialog {...forDialog} onPromoted={props.onButtonGone} />}
      {dialog === 'delete' && <DeleteDialog {...forDialog} onDeleted={props.onButtonGone} />}
      {error && <Failure error={error} />}
    </li>
  );
}
