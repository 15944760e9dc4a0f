// Shows the state of a shared folder in a browser. Only a folder in the pool backup is called "Up to date". Any other
// folder is read from a computer, which may itself lack the latest changes.

import type { OnDemandPage } from '@rockpool/client-core';
import { CircleCheck, RefreshCw } from 'lucide-react';
import { FolderNotice } from '../parts.tsx';
import { t as common } from '../texts.ts';
import type { OpenFolder } from './on-demand-screens.tsx';
import { t } from './texts.ts';

type Props = OpenFolder & { readonly page: OnDemandPage; readonly isAdding: boolean };

export function FolderState(props: Props) {
  return props.folder.isBackedUp ? <InBackup {...props} /> : <OnComputers {...props} />;
}

function InBackup({ folder, page, isAdding }: Props) {
  const { backupError: error, waiting: count, waitsIn, hasNoComputer } = folder;
  if (error && count > 0)
    return (
      <>
        <FolderNotice text={t(`unsaved.${error}`, { count })} />
        {!hasNoComputer && waitsIn !== 'leaving' && (
          <p className="soft">{t(`waits.${waitsIn}`, { count })}</p>
        )}
      </>
    );
  if (error === 'unreachable') return <FolderNotice text={t('unreachable')} />;
  if (count > 0) return <Line text={t('waits.leaving', { count })} />;
  if (isAdding) return <Line text={t('adding')} />;
  if (page.isPartial) return null;
  if (page.notBackedUp === undefined) return <Line text={t('looking')} />;
  if (page.notBackedUp > 0)
    return <FolderNotice text={t('onlyOnComputers', { count: page.notBackedUp })} />;
  return <Line text={common('state.upToDate')} isGood />;
}

function OnComputers({ pool, folder, page, isAdding }: Props) {
  return (
    <>
      <p className="soft small">{t(pool.backup?.isOn ? 'noBackup.unchosen' : 'noBackup.off')}</p>
      {!folder.isOnline && !(page.isFetching && page.files === 0) && (
        <FolderNotice text={t(page.files > 0 ? 'offListed' : 'offUnlisted')} />
      )}
      {folder.waiting > 0 && !isAdding && (
        <p className="soft">{t(`waits.${folder.waitsIn}`, { count: folder.waiting })}</p>
      )}
    </>
  );
}

function Line({ text, isGood }: { readonly text: string; readonly isGood?: true }) {
  return (
    <p className="synced-row">
      {isGood ? (
        <CircleCheck aria-hidden="true" data-tone="good" />
      ) : (
        <RefreshCw aria-hidden="true" />
      )}
      <span className="synced-words">{text}</span>
    </p>
  );
}
