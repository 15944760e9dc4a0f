// The limits on automatic downloads and on the cache, and the hooks that read this device's storage use and settings.

import type { ActionResult, Id, Rockpool } from '@rockpool/client-core';
import { useCallback, useEffect, useState } from 'react';
import english from '../../../messages/en/storage.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import './storage.css';

const t = texts('storage', english);

const USE_DEFAULT_LIMIT = -1;

/** Sets the size up to which the files of one pool are downloaded to this device automatically. */
export function PoolLimit({ poolId }: { readonly poolId: Id }) {
  const { rockpool, isBorrowed } = useServices();
  const { value: settings, error, change } = useRead(readSettings);
  if (settings === undefined || isBorrowed) return null;
  const limit = settings.askAboveBytesByPool[poolId];
  const set = async (bytes: number) => {
    // The settings are read again first, because another tab may have changed the limit of another pool.
    const now = await rockpool.fileSettings();
    if (!now.ok) return now;
    const { [poolId]: _, ...others } = now.value.askAboveBytesByPool;
    const askAboveBytesByPool =
      bytes === USE_DEFAULT_LIMIT ? others : { ...others, [poolId]: bytes };
    return rockpool.setFileSettings({ askAboveBytesByPool });
  };
  return (
    <>
      <SelectField
        label={t('ask')}
        hint={t('inPool')}
        value={limit ?? USE_DEFAULT_LIMIT}
        options={[
          { value: USE_DEFAULT_LIMIT, text: t('asOthers') },
          ...autoDownloadOptions(limit ?? 0),
        ]}
        onChoose={(bytes) => change(() => set(bytes))}
      />
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

// The lists below have the sizes that a person can choose. The current size is offered too, because a program may have
// set any value.

const MB = 1_000_000;
const GB = 1000 * MB;
const GIB = 2 ** 30;
const ANY_SIZE = Number.MAX_SAFE_INTEGER;
const CACHE_SIZES = [500 * MB, GB, 2 * GB, 5 * GB, 10 * GB, 20 * GB, 50 * GB, 100 * GB, 500 * GB];
const FILE_SIZES = [0, MB, 10 * MB, 50 * MB, 250 * MB, GIB, 5 * GB, ANY_SIZE];

export function cacheOptions(current: number) {
  return including(CACHE_SIZES, current).map((value) => ({ value, text: bytesInWords(value) }));
}

export function autoDownloadOptions(current: number) {
  return including(FILE_SIZES, current).map((value) => ({ value, text: limitInWords(value) }));
}

function limitInWords(bytes: number): string {
  if (bytes === 0) return t('nothing');
  if (bytes === ANY_SIZE) return t('everything');
  // The default is 1 GiB, which would read as an odd 1.1 GB.
  return t('upTo', { size: bytesInWords(bytes === GIB ? GB : bytes) });
}

function including(sizes: readonly number[], current: number): readonly number[] {
  return [...new Set([...sizes, current])].sort((a, b) => a - b);
}

const readSettings = (rockpool: Rockpool) => rockpool.fileSettings();
const readStorage = (rockpool: Rockpool) => rockpool.storage();

/** Reading the storage use wakes all sleeping pools. */
export function useStorage(refreshMs?: number) {
  const { value, ...rest } = useRead(readStorage, refreshMs);
  return { storage: value, ...rest };
}

/** Storage use and settings are not part of the view. They are read again after each `change`, and every `refreshMs`. */
function useRead<Value>(
  ask: (rockpool: Rockpool) => Promise<ActionResult<Value>>,
  refreshMs?: number,
) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [read, setRead] = useState<ActionResult<Value>>();
  const refresh = useCallback(() => ask(rockpool).then(setRead), [ask, rockpool]);
  useEffect(() => {
    void refresh();
    if (refreshMs === undefined) return;
    const timer = setInterval(refresh, refreshMs);
    return () => clearInterval(timer);
  }, [refresh, refreshMs]);
  return {
    value: read?.ok ? read.value : undefined,
    busy,
    error: error ?? (read?.ok === false ? read.error : undefined),
    change: <T,>(action: () => Promise<ActionResult<T>>) => run(() => action().finally(refresh)),
  };
}
