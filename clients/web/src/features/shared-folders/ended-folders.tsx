// The list of a pool's shared folders that have ended and can still be brought back.

import { FolderX } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { folderDialog } from './file-link.ts';
import { Row } from './parts.tsx';
import { t } from './texts.ts';

export function EndedFolders({ pool }: PoolProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const bringBack = async (id: string) => {
    const set = await run(() => rockpool.setFolderBackup(pool.id, id, true));
    if (set.ok) openDialog(folderDialog(id));
  };
  return (
    pool.endedFolders && (
      <>
        <ul aria-label={t('ended')}>
          {pool.endedFolders.map(({ id, name, untilMs }) => (
            <Row
              key={id}
              icon={<FolderX aria-hidden="true" />}
              name={name}
              facts={t('ended.until', { day: dateInWords(untilMs, 'shortDay') })}
            >
              <Button
                aria-label={t('bringBackNamed', { name })}
                busy={busy}
                onClick={() => bringBack(id)}
              >
                {t('bringBack')}
              </Button>
            </Row>
          ))}
        </ul>
        {error && <Failure error={error} />}
      </>
    )
  );
}
