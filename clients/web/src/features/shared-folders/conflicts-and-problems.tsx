// The screens that list a shared folder's conflicts, and its files that could not be synced.

import type { FolderLists } from '@rockpool/client-core/window';
import { File, FileWarning, FolderOpen } from 'lucide-react';
import { useState } from 'react';
import { Button, IconButton } from '../../ui/button.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { FolderNotice, Lead, List, Outcome, Row } from './parts.tsx';
import type { ScreenProps } from './screen.ts';
import { t } from './texts.ts';
import { useList, useRequest } from './use-agent.tsx';
import { authorInWords, facts, nameOf, parentOf, reasonInWords, whenInWords } from './words.ts';

function ShowButton({ path, onShow }: { readonly path: string; readonly onShow: () => void }) {
  const label = t('showNamed', { name: nameOf(path) });
  return <IconButton label={label} icon={<FolderOpen />} onClick={onShow} />;
}

export function Conflicts({ folder }: ScreenProps) {
  const listed = useList('folderConflicts', folder);
  const { request, busy, failure } = useRequest();
  const [outcome, setOutcome] = useState<string>();
  const mayWrite = !folder.here.isReadOnly;
  return (
    <>
      <Lead>{t(mayWrite ? 'conflictsAre' : 'conflictsOfReader')}</Lead>
      <div className="synced-answer">
        {failure}
        <Outcome text={outcome} />
      </div>
      <List label={t('screen.conflicts')} listed={listed} empty={t('noConflicts')}>
        {({ copy, original }) => {
          const { path } = original ?? copy;
          const settle = async (keep: 'original' | 'copy' | 'both') => {
            setOutcome(undefined);
            const done = await request('settleConflict', {
              folder: folder.id,
              path: copy.path,
              keep,
            });
            if (done.ok) setOutcome(t('settled', { name: nameOf(path) }));
          };
          const version = (
            file: FolderLists['folderConflicts']['copy'],
            keep: 'original' | 'copy',
          ) => (
            <Row
              icon={<File aria-hidden="true" />}
              name={file.by ? authorInWords(file.by) : nameOf(file.path)}
              facts={facts(
                whenInWords(file.modifiedMs),
                bytesInWords(file.size),
                file.by && keep === 'copy' && nameOf(file.path),
              )}
            >
              <ShowButton
                path={file.path}
                onShow={() => request('showFolder', { folder: folder.id, path: file.path })}
              />
              {mayWrite && (
                <Button
                  aria-label={t('keepNamed', { name: nameOf(file.path) })}
                  busy={busy}
                  onClick={() => settle(keep)}
                >
                  {t('keep')}
                </Button>
              )}
            </Row>
          );
          return (
            <li key={copy.path} className="synced-card synced-conflict">
              <h3 className="synced-words">
                <bdi>{path}</bdi>
              </h3>
              <ul>
                {original && version(original, 'original')}
                {version(copy, 'copy')}
              </ul>
              {mayWrite && (
                <Button
                  variant="quiet"
                  busy={busy}
                  onClick={() => settle(original ? 'both' : 'original')}
                >
                  {t(original ? 'keepBoth' : 'deleteCopy')}
                </Button>
              )}
            </li>
          );
        }}
      </List>
    </>
  );
}

export function Problems({ folder, show }: ScreenProps) {
  const listed = useList('folderProblems', folder);
  const { request, failure } = useRequest();
  // The agent refuses to reveal a file whose name is unsupported, so the file's directory is opened instead.
  const showInFolder = (path: string) =>
    request('showFolder', { folder: folder.id, ...(path !== '' && { path }) });
  const isWaiting = listed.page?.rows.some(({ reason }) => reason === 'unavailable');
  return (
    <>
      <Lead>{t('problemsAre')}</Lead>
      {isWaiting && !folder.here.isReadOnly && (
        <FolderNotice text={t('goneForGood')}>
          <Button onClick={() => show({ name: 'giveUp' })}>{t('confirm.giveUp')}</Button>
        </FolderNotice>
      )}
      {failure}
      <List label={t('screen.problems')} listed={listed} empty={t('noProblems')}>
        {({ path, reason }) => (
          <Row
            key={`${reason} ${path}`}
            icon={<FileWarning aria-hidden="true" data-tone="warn" />}
            name={path}
            facts={reasonInWords(reason)}
          >
            <ShowButton
              path={path}
              onShow={() => showInFolder(reason === 'unsupported' ? parentOf(path) : path)}
            />
          </Row>
        )}
      </List>
    </>
  );
}
