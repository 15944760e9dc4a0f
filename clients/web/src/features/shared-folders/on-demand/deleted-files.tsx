// Restores deleted files of a shared folder. A file is offered only if its content is still available.

import type { ActionResult, OnDemandDeletion } from '@rockpool/client-core';
import { File, Folder } from 'lucide-react';
import { useEffect, useState } from 'react';
import { useServices } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { bytesInWords } from '../../../ui/words.ts';
import { Lead, List, Outcome, Row } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { facts, nameOf, parentOf, whenInWords } from '../words.ts';
import type { OpenFolder } from './on-demand-screens.tsx';
import { t } from './texts.ts';

function useDeleted({ pool, folder }: OpenFolder, path?: string) {
  const { rockpool } = useServices();
  const [read, setRead] = useState<ActionResult<readonly OnDemandDeletion[]>>();
  const [outcome, setOutcome] = useState<string>();
  const { busy, error, run } = useAction();
  const version = `${folder.revision} ${folder.isOnline}`;
  useEffect(() => {
    let wanted: string | undefined = version;
    void rockpool
      .listDeletedInFolder(pool.id, folder.id, path)
      .then((answer) => wanted !== undefined && setRead(answer));
    return () => {
      wanted = undefined;
    };
  }, [rockpool, pool.id, folder.id, path, version]);
  const restore = async (path: string, deletedMs?: number) => {
    const restored = await run(() => rockpool.restoreInFolder(pool.id, folder.id, path, deletedMs));
    if (restored.ok) setOutcome(t('isBack', { name: nameOf(path), lost: restored.value }));
  };
  return { read, outcome, busy, failure: error && <Failure error={error} />, restore };
}

/** Offers to undo a deletion that was just made on this device. */
export function Undo(props: OpenFolder & { readonly path: string }) {
  const { path } = props;
  const { read, outcome, busy, failure, restore } = useDeleted(props, path);
  if (outcome !== undefined) return <Outcome text={outcome} />;
  return (
    <>
      <div className="synced-note synced-undo">
        <p role="status">{t('isDeleted', { name: nameOf(path) })}</p>
        {read?.ok && read.value.length > 0 && (
          <Button busy={busy} onClick={() => restore(path)}>
            {t('undo')}
          </Button>
        )}
      </div>
      {failure}
    </>
  );
}

export function RecentlyDeleted(props: OpenFolder) {
  const { read, outcome, busy, failure, restore } = useDeleted(props);
  const page = read?.ok ? { rows: read.value, total: read.value.length } : undefined;
  const listed = { page, error: read?.ok === false ? read.error : undefined, showMore: undefined };
  return (
    <>
      <Lead>{t('deleted.what')}</Lead>
      <div className="synced-answer">
        <Outcome text={outcome} />
        {failure}
      </div>
      <List label={t('deleted')} listed={listed} empty={t('deleted.none')}>
        {({ path, kind, size, files, deletedMs }) => (
          <Row
            key={path}
            icon={kind === 'folder' ? <Folder aria-hidden="true" /> : <File aria-hidden="true" />}
            name={nameOf(path)}
            facts={facts(
              kind === 'folder' ? common('fileCount', { count: files }) : bytesInWords(size),
              deletedMs > 0 && whenInWords(deletedMs),
              parentOf(path),
            )}
          >
            <Button
              aria-label={common('bringBackNamed', { name: nameOf(path) })}
              busy={busy}
              onClick={() => restore(path, deletedMs)}
            >
              {common('bringBack')}
            </Button>
          </Row>
        )}
      </List>
    </>
  );
}
