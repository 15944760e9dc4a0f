// The dialog that asks into which pool to put the text or files that another app has shared.

import type { Id, PoolView } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/sharing.json' with { type: 'json' };
import { takeShared } from '../../platform/adapters/service-worker.ts';
import { texts } from '../../platform/language/texts.ts';
import { openPool } from '../../platform/place/use-place.ts';
import type { Shared } from '../../platform/service-worker/build.ts';
import { useView } from '../../platform/services.ts';
import type { Draft } from '../../shell/composer/draft.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { bytesInWords } from '../../ui/words.ts';
import { ImportOffer } from '../moving-in/shared-export.tsx';
import './share-dialog.css';

const t = texts('sharing', english);

/** The browser's queue of the files with which the installed app was opened (`file_handlers` in the manifest). */
interface LaunchQueue {
  setConsumer(take: (launch: { readonly files: readonly FileSystemFileHandle[] }) => void): void;
}

const PREVIEW_CHARACTERS_MAX = 500;

/** The shared content only goes into the pool's draft and is not sent, because any web page can start a share. */
export function ShareDialog(props: {
  readonly pools: readonly PoolView[];
  readonly draftOf: (poolId: Id) => Draft;
  readonly onClose: () => void;
}) {
  const { ownPool } = useView();
  const shared = useShared();
  const hasWaited = useSettled(true, false);
  const choose = (poolId: Id, { text, files }: Shared) => {
    const before = props.draftOf(poolId).text;
    if (text !== '') props.draftOf(poolId).write(before === '' ? text : `${before}\n${text}`);
    props.draftOf(poolId).attach({ files, folders: [] });
    props.onClose();
    openPool(poolId);
  };
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      {shared === undefined ? (
        <p role="status">{hasWaited && t('nothing')}</p>
      ) : (
        <>
          <Preview shared={shared} />
          <ImportOffer files={shared.files} />
          <ul aria-label={t('pools')}>
            {props.pools.map((pool) => (
              <li key={pool.id}>
                <button
                  type="button"
                  className="share-pool"
                  onClick={() => choose(pool.id, shared)}
                >
                  <PoolAvatar pool={pool} isOwn={pool === ownPool} />
                  <bdi>{poolName(pool)}</bdi>
                </button>
              </li>
            ))}
          </ul>
          <p className="soft small">{t('hint')}</p>
        </>
      )}
    </Dialog>
  );
}

function Preview({ shared: { text, files } }: { readonly shared: Shared }) {
  const size = bytesInWords(files.reduce((sum, file) => sum + file.size, 0));
  return (
    <div className="share-preview">
      {text !== '' && <p dir="auto">{text.slice(0, PREVIEW_CHARACTERS_MAX)}</p>}
      {files[0] && <p>{t('files', { count: files.length, name: files[0].name, size })}</p>}
    </div>
  );
}

function useShared(): Shared | undefined {
  const [shared, setShared] = useState<Shared>();
  useEffect(() => {
    const show = (it: Shared | undefined) => {
      if (it !== undefined && (it.text !== '' || it.files.length > 0)) setShared(it);
    };
    void takeShared().then(show);
    (window as { launchQueue?: LaunchQueue }).launchQueue?.setConsumer(async (launch) => {
      // A file that has been deleted since the launch is skipped.
      const opened = await Promise.all(launch.files.map((it) => it.getFile().catch(() => [])));
      show({ text: '', files: opened.flat() });
    });
  }, []);
  return shared;
}
