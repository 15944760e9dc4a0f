// Finds the files of shared folders that match a search, and lists them among its results.

import type { Id, PoolView } from '@rockpool/client-core';
import { File } from 'lucide-react';
import { useEffect, useState } from 'react';
import { hashOf } from '../../platform/place/place.ts';
import { places } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { folderDialog } from './file-link.ts';
import { t } from './texts.ts';
import { useFolders } from './use-agent.tsx';
import { nameOf, parentOf } from './words.ts';
import './shared-folders.css';

const FILES_PER_FOLDER = 20;
const DEBOUNCE_MS = 150;

interface SearchedFolder {
  readonly poolId: Id;
  readonly id: Id;
  readonly name: string;
}

export interface FoundFile {
  readonly folder: SearchedFolder;
  readonly path: string;
  readonly link: string;
}

/** A browser searches all folders of the pools. The agent's window searches the folders that its computer has joined. */
export function useFoundFiles(pools: readonly PoolView[], words: string): readonly FoundFile[] {
  const { rockpool, askAgent } = useServices();
  const joined = useFolders()?.filter(({ here }) => here) ?? [];
  const folders = pools.flatMap(({ id: poolId, onDemandFolders = [] }) => [
    ...onDemandFolders.map(({ id, name, revision }) => ({ poolId, id, name, revision })),
    ...joined.filter((it) => it.poolId === poolId).map(({ id, name }) => ({ poolId, id, name })),
  ]);
  // The folders are serialised as JSON, so that the effect does not run again when unrelated parts of the view change.
  const searched = JSON.stringify(words === '' ? [] : folders);
  const [found, setFound] = useState({ words, files: [] as readonly FoundFile[] });
  useEffect(() => {
    let isWanted = true;
    const filesIn = async (folder: SearchedFolder) => {
      const listing = { words, count: FILES_PER_FOLDER };
      const page = await (askAgent?.('folderFiles', { folder: folder.id, ...listing }) ??
        rockpool.listFolder(folder.poolId, folder.id, listing));
      const rows = page.ok ? page.value.rows : [];
      return rows.flatMap(({ path, link }) => (link ? { folder, path, link } : []));
    };
    const timer = setTimeout(async () => {
      const files = await Promise.all((JSON.parse(searched) as SearchedFolder[]).map(filesIn));
      if (isWanted) setFound({ words, files: files.flat() });
    }, DEBOUNCE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [rockpool, askAgent, searched, words]);
  return words === '' ? [] : found.files;
}

export function FoundFiles({ files }: { readonly files: readonly FoundFile[] }) {
  return (
    files.length > 0 && (
      <ul aria-label={t('title')}>
        {files.map(({ folder, path, link }) => (
          <li key={`${folder.id} ${path}`} className="synced-row">
            <File aria-hidden="true" />
            <div className="synced-words">
              <a
                className="synced-open"
                href={hashOf({ poolId: folder.poolId, dialog: folderDialog(folder.id, link) })}
                onClick={(event) => {
                  event.preventDefault();
                  places.replace({ poolId: folder.poolId, dialog: folderDialog(folder.id, link) });
                }}
              >
                <bdi>{nameOf(path)}</bdi>
              </a>
              <bdi className="soft small">
                {[folder.name, parentOf(path)].filter(Boolean).join('/')}
              </bdi>
            </div>
          </li>
        ))}
      </ul>
    )
  );
}
