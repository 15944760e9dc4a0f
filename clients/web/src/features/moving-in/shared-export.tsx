// Offers to import a WhatsApp export that was shared with the page, as "Export chat" does on Android. Sending the
// export as a plain file would reveal everybody's telephone number.

import type { PoolView } from '@rockpool/client-core';
import english from '../../../messages/en/moving-in.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { places } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { maySend } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { isExportName } from './history-entry.ts';

const t = texts('moving-in', english);

/** Passes the shared file to the import form. */
export const sharedExport: { file?: File | undefined } = {};

export function mayImport(pool: PoolView): boolean {
  return pool.role === 'owner' && maySend(pool);
}

export function ImportOffer({ files }: { readonly files: readonly File[] }) {
  const { pools } = useView();
  const [file] = files;
  if (file === undefined || files.length > 1 || !isExportName(file.name)) return null;
  const start = (poolId: string) => {
    sharedExport.file = file;
    places.replace({ poolId, dialog: 'import-chat' });
  };
  return (
    <>
      <Caution>{t('shared.numbers')}</Caution>
      {pools
        .filter((pool) => mayImport(pool) && pool.chat === undefined)
        .map((pool) => (
          <Button key={pool.id} variant="primary" onClick={() => start(pool.id)}>
            {t('shared.importInto', { pool: poolName(pool) })}
          </Button>
        ))}
    </>
  );
}
