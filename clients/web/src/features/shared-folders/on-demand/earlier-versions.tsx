// Lists the earlier versions of a file, and restores one. Nothing is shown if the backup has no earlier version of the
// file.

import type { OnDemandVersion } from '@rockpool/client-core';
import { Clock } from 'lucide-react';
import { useEffect, useState } from 'react';
import { useServices } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { bytesInWords } from '../../../ui/words.ts';
import { Outcome, Row } from '../parts.tsx';
import { t as common } from '../texts.ts';
import { whenInWords } from '../words.ts';
import type { OpenFolder } from './on-demand-screens.tsx';
import { t } from './texts.ts';

export function EarlierVersions({ pool, folder, path }: OpenFolder & { readonly path: string }) {
  const { rockpool } = useServices();
  const [versions, setVersions] = useState<readonly OnDemandVersion[]>([]);
  const [outcome, setOutcome] = useState<string>();
  const { busy, error, run } = useAction();
  const { revision } = folder;
  useEffect(() => {
    let wanted: string | undefined = revision;
    void rockpool
      .listFolderVersions(pool.id, folder.id, path)
      .then((listed) => wanted !== undefined && setVersions(listed.ok ? listed.value : []));
    return () => {
      wanted = undefined;
    };
  }, [rockpool, pool.id, folder.id, path, revision]);
  const restore = async (hash: string, time: string) => {
    const restored = await run(() => rockpool.restoreFolderVersion(pool.id, folder.id, path, hash));
    if (restored.ok) setOutcome(t('versionIsBack', { time }));
  };
  // The list is hidden after a restore, because a second tap would hit the version that was just replaced.
  if (outcome !== undefined) return <Outcome text={outcome} />;
  return (
    versions.length > 0 && (
      <section>
        <h3>{t('versions')}</h3>
        {error && <Failure error={error} />}
        <ul aria-label={t('versions')}>
          {versions.map(({ hash, size, modifiedMs }) => {
            const time = whenInWords(modifiedMs);
            return (
              <Row
                key={hash}
                icon={<Clock aria-hidden="true" />}
                name={time}
                facts={bytesInWords(size)}
              >
                <Button
                  aria-label={common('bringBackVersion', { time })}
                  busy={busy}
                  onClick={() => restore(hash, time)}
                >
                  {common('bringBack')}
                </Button>
              </Row>
            );
          })}
        </ul>
      </section>
    )
  );
}
