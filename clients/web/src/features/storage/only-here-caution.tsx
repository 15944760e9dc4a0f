// The warning that an action would delete the only copy of some files.

import type { Id } from '@rockpool/client-core';
import { useEffect } from 'react';
import english from '../../../messages/en/storage.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { poolsBackupInWords } from '../backup/files.ts';
import { useStorage } from './pool-limit.tsx';

const t = texts('storage', english);

/**
 * Warns before an action that deletes the files on this device or, with `without: 'person'`, on all the person's
 * devices. `poolId` limits it to one pool. `named` is the number of files that another warning already covers.
 */
export function OnlyHereCaution(props: {
  /**
   * Called when the files have been counted, which takes a moment with many pools. The caller should not allow the
   * action before that.
   */
  readonly onCounted: (isCounted: true) => void;
  readonly poolId?: Id;
  readonly named?: number;
  readonly without?: 'device' | 'person';
}) {
  const { storage, error } = useStorage();
  const { pools, ownPool } = useView();
  const { poolId, named = 0, onCounted } = props;
  useEffect(() => {
    if (storage || error) onCounted(true);
  }, [storage, error, onCounted]);
  if (error !== undefined) return <Failure error={error} />;
  const use = poolId === undefined ? storage : storage?.pools.find((it) => it.poolId === poolId);
  const only = props.without === 'person' ? 'onlyMine' : 'onlyHere';
  const [count = 0, bytes = 0] = [use?.[`${only}Files`], use?.[`${only}Bytes`]];
  if (count <= named) return null;
  return (
    <>
      <Caution>
        {t(`last.${only}`, { count, size: bytesInWords(bytes) })}{' '}
        {poolsBackupInWords(
          poolId === undefined ? [ownPool, ...pools] : pools.filter(({ id }) => id === poolId),
        )}
      </Caution>
      <Button onClick={() => openDialog('storage')}>{t('last.saveFirst')}</Button>
    </>
  );
}
