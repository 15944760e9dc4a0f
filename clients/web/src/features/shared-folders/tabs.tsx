// The tabs of a folder's overview.

import type { FolderDetails } from '@rockpool/client-core/window';
import {
  ArrowLeft,
  File,
  FileMinus,
  FilePen,
  FilePlus,
  FileSymlink,
  Folder,
  Monitor,
  MonitorCheck,
  MonitorOff,
} from 'lucide-react';
import { useEffect, useRef } from 'react';
import { Button } from '../../ui/button.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { Deleted } from './going-back.tsx';
import { List, Note, Row } from './parts.tsx';
import type { ScreenProps } from './screen.ts';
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
const WORDS_CHARACTERS_MAX = 200;

export interface Browsing {
  readonly tab: (typeof TABS)[number];
  /** The directory that "Files" shows. */
  readonly path: string;
  readonly words: string;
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
        <div className="field">
          <input
            type="search"
            aria-label={t('search')}
            placeholder={t('search')}
            maxLength={WORDS_CHARACTERS_MAX}
            value={words}
            onChange={({ target }) => browse({ ...browsing, words: target.value })}
          />
        </div>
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
  const { path: directory, words } = browsing;
  const listed = useList('folderFiles', folder, { path: directory, words });
  const enter = (path: string) => browse({ ...browsing, path, words: '' });
  // The button that has led into a directory disappears, so the directory's name takes the focus.
  const heading = useRef<HTMLHeadingElement>(null);
  const before = useRef(directory);
  useEffect(() => {
    if (before.current !== directory) heading.current?.focus();
    before.current = directory;
  }, [directory]);
  return (
    <>
      <div className="synced-directory">
        {directory !== '' && (
          <Button
            look="quiet"
            icon={<ArrowLeft aria-hidden="true" />}
            onClick={() => enter(parentOf(directory))}
          >
            {t('up')}
          </Button>
        )}
        <h3 ref={heading} tabIndex={-1}>
          <bdi>{[folder.name, words ? '' : directory].filter(Boolean).join('/')}</bdi>
        </h3>
      </div>
      <List label={t('tab.files')} listed={listed} empty={t(words ? 'noMatch' : 'noFiles')}>
        {({ path, kind, size, modifiedMs }) => (
          <Row
            key={path}
            icon={kind === 'folder' ? <Folder aria-hidden="true" /> : <File aria-hidden="true" />}
            name={nameOf(path)}
            facts={facts(
              kind === 'file' && facts(bytesInWords(size), whenInWords(modifiedMs)),
              words && parentOf(path),
            )}
            onOpen={() => (kind === 'folder' ? enter(path) : show({ name: 'versions', path }))}
          />
        )}
      </List>
    </>
  );
}

function Computers({ details }: TabProps) {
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
              facts={peerInWords(peer)}
            />
          );
        }}
      </List>
      <p className="soft small">{t('together')}</p>
    </>
  );
}

function Settings({ folder, show, details, refreshDetails }: TabProps) {
  const { request, failure } = useRequest();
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
        <Note text={t('binLoss', { count: bin.lostFiles })} />
      )}
      {failure}
      <div className="synced-actions">
        <Button look="danger" onClick={() => show({ name: 'leave' })}>
          {t('confirm.leave')}
        </Button>
      </div>
    </div>
  );
}
