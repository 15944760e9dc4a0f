// The tabs of a folder's overview.

import type { FolderDetails } from '@rockpool/client-core/window';
import {
  FileMinus,
  FilePen,
  FilePlus,
  FileSymlink,
  Monitor,
  MonitorCheck,
  MonitorOff,
} from 'lucide-react';
import { Button } from '../../ui/button.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { BackupSwitch } from './backup-choice.tsx';
import { FileList, type Place, SearchField } from './file-list.tsx';
import { Deleted } from './going-back.tsx';
import { FolderNotice, List, Row, usePool } from './parts.tsx';
import type { ScreenProps } from './screen.ts';
import { AlwaysOnCopySwitch } from './share-and-join.tsx';
import { Space } from './space.tsx';
import { t as ofState } from './state-words.ts';
import { t } from './texts.ts';
import { useList, useRequest } from './use-agent.tsx';
import {
  authorInWords,
  computerInWords,
  facts,
  nameOf,
  parentOf,
  peerInWords,
  whenInWords,
  writersInWords,
} from './words.ts';

const TABS = ['changes', 'files', 'deleted', 'computers', 'settings'] as const;
const CHANGE_ICONS = {
  added: FilePlus,
  changed: FilePen,
  deleted: FileMinus,
  renamed: FileSymlink,
};
export const BIN_SIZES = [1e9, 5e9, 20e9, 100e9];

export interface Browsing extends Place {
  readonly tab: (typeof TABS)[number];
}

export interface BrowsingProps {
  readonly browsing: Browsing;
  readonly browse: (browsing: Browsing) => void;
}

type TabProps = ScreenProps &
  BrowsingProps & {
    readonly details: FolderDetails | undefined;
    readonly refreshDetails: () => Promise<void>;
  };

export const FIRST_TAB: Browsing = { tab: 'changes', path: '', words: '' };

export function Tabs(props: TabProps) {
  const { folder, browsing, browse } = props;
  const { tab, words } = browsing;
  return (
    <div className="synced-tabs">
      <div className="synced-tab-buttons">
        {TABS.map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={name === tab}
            onClick={() => browse({ ...FIRST_TAB, tab: name })}
          >
            {t(`tab.${name}`)}
          </button>
        ))}
      </div>
      {tab !== 'computers' && tab !== 'settings' && (
        <SearchField words={words} onType={(typed) => browse({ ...browsing, words: typed })} />
      )}
      {tab === 'changes' && <Changes {...props} />}
      {tab === 'files' && <Files {...props} />}
      {tab === 'deleted' && <Deleted folder={folder} words={words} />}
      {tab === 'computers' && <Computers {...props} />}
      {tab === 'settings' && <Settings {...props} />}
    </div>
  );
}

function Changes({ folder, show, browsing: { words } }: TabProps) {
  const listed = useList('folderChanges', folder, { words });
  return (
    <List label={t('tab.changes')} listed={listed} empty={t(words ? 'noMatch' : 'noChanges')}>
      {(change) => {
        const { path, action, from = '', timeMs } = change;
        const Icon = CHANGE_ICONS[action];
        const what = t(`change.${action}`, { from });
        return (
          <Row
            key={`${timeMs} ${action} ${path}`}
            icon={<Icon aria-hidden="true" />}
            name={nameOf(path)}
            facts={facts(what, authorInWords(change), whenInWords(timeMs), parentOf(path))}
            onOpen={() => show({ name: 'versions', path })}
          />
        );
      }}
    </List>
  );
}

function Files({ folder, show, browsing, browse }: TabProps) {
  const listed = useList('folderFiles', folder, browsing);
  return (
    <FileList
      {...{ name: folder.name, place: browsing, listed, empty: t('noFiles') }}
      noteOn={(row) => row.isElsewhere && t('notHere')}
      onEnter={(place) => browse({ ...browsing, ...place })}
      onOpen={({ path }) => show({ name: 'versions', path })}
    >
      <Space key={browsing.path} folder={folder} path={browsing.path} />
    </FileList>
  );
}

function Computers({ folder, details }: TabProps) {
  const hasMailbox = usePool(folder.poolId)?.mailbox?.isOn;
  const page = details && { rows: details.devices, total: details.devices.length };
  const listed = { page, error: undefined, showMore: undefined };
  return (
    <>
      <List label={t('tab.computers')} listed={listed} empty={t('noComputers')}>
        {(peer) => {
          const hasAll = peer.isConnected && peer.lacks?.files === 0;
          const Icon = hasAll ? MonitorCheck : peer.isConnected ? Monitor : MonitorOff;
          return (
            <Row
              key={peer.id}
              icon={<Icon aria-hidden="true" data-tone={hasAll ? 'good' : undefined} />}
              name={computerInWords(peer.person, peer.name)}
              facts={peerInWords(
                peer,
                folder.isBackedUp ? ofState('peer.inBackup') : t('peer.inMailbox'),
              )}
            />
          );
        }}
      </List>
      <p className="soft small">
        {folder.isBackedUp ? ofState('inBackup') : t(hasMailbox ? 'throughMailbox' : 'together')}
      </p>
    </>
  );
}

function Settings({ folder, show, details, refreshDetails }: TabProps) {
  const { request, busy, failure } = useRequest();
  const { bin } = details ?? {};
  const setBin = (bytes: number) =>
    request('setFolderBin', { folder: folder.id, bytes }).then(refreshDetails);
  return (
    <div className="dialog-form">
      <div className="synced-place">
        <h3>{t('onThisComputer')}</h3>
        <p className="soft">
          <code>{folder.here.directory}</code>
        </p>
        <p>{writersInWords(folder)}</p>
      </div>
      {bin && (
        <SelectField
          label={t('bin')}
          hint={t('binHint', { size: bytesInWords(bin.bytes) })}
          value={bin.bytesMax}
          options={[...new Set([...BIN_SIZES, bin.bytesMax])]
            .sort((a, b) => a - b)
            .map((value) => ({ value, text: bytesInWords(value) }))}
          onChoose={setBin}
        />
      )}
      {bin !== undefined && bin.lostFiles > 0 && (
        <FolderNotice text={t('binLoss', { count: bin.lostFiles })} />
      )}
      <BackupSwitch folder={folder} />
      {!folder.here.isReadOnly && (
        <AlwaysOnCopySwitch
          {...{ poolId: folder.poolId, isOn: folder.here.isKept === true, busy }}
          onChange={(isKept) => request('setFolderKept', { folder: folder.id, isKept })}
        />
      )}
      {failure}
      <div className="synced-actions">
        <Button onClick={() => show({ name: 'ignoring' })}>{t('screen.ignoring')}</Button>
        <Button variant="danger" onClick={() => show({ name: 'leave' })}>
          {t('confirm.leave')}
        </Button>
      </div>
    </div>
  );
}
