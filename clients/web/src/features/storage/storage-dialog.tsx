// The dialog that shows how much space files use on this device, frees space, and sets the limits.

import type { FileSettings, Id, PoolView, StorageView } from '@rockpool/client-core';
import { useState } from 'react';
import english from '../../../messages/en/storage.json' with { type: 'json' };
import { networkConnection } from '../../platform/adapters/network.ts';
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Advanced } from '../../ui/advanced.tsx';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { LinkList, useFileLinks } from '../file-links/link-list.tsx';
import { LastCopies } from './last-copies.tsx';
import { autoDownloadOptions, cacheOptions, useStorage } from './pool-limit.tsx';
import './storage.css';

const t = texts('storage', english);

const REFRESH_MS = 2_000;
/** One click frees at most this many bytes. */
const FREED_BYTES_MAX = 2_000_000_000;

export function StorageDialog(props: {
  readonly pools: readonly PoolView[];
  readonly onClose: () => void;
}) {
  const { rockpool, isBorrowed } = useServices();
  const { storage, busy, error, change } = useStorage(REFRESH_MS);
  const { links, refresh } = useFileLinks();
  const [freed, setFreed] = useState<number>();
  const onFreed = (bytes: number) => {
    setFreed(bytes);
    // The focused button may have disappeared, so the focus moves to the summary.
    document.querySelector<HTMLElement>('.storage-use')?.focus();
  };
  const freeUp = async (bytes: number, poolId?: Id) => {
    if (busy) return;
    const result = await change(() => rockpool.freeUp(bytes, poolId));
    if (result.ok) onFreed(result.value.freedBytes);
  };
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      {error !== undefined && <Failure error={error} />}
      {props.pools.some(hasStoppedFile) && <Caution>{t('deviceFull')}</Caution>}
      {storage !== undefined && (
        <>
          <StorageUsage storage={storage} freed={freed} busy={busy} onFree={freeUp} />
          <LastCopies storage={storage} pools={props.pools} onFreed={onFreed} />
          <PoolUses storage={storage} pools={props.pools} onFree={freeUp} />
          {!isBorrowed && (
            <Limits storage={storage} onSet={(to) => change(() => rockpool.setFileSettings(to))} />
          )}
        </>
      )}
      <LinkList links={links} onRevoked={refresh} />
    </Dialog>
  );
}

function hasStoppedFile({ entries }: PoolView): boolean {
  return entries.some((it) => it.kind === 'file' && it.transfer.failure === 'STORE_FULL');
}

interface UseProps {
  readonly storage: StorageView;
  readonly onFree: (bytes: number, poolId?: Id) => void;
}

function StorageUsage(
  props: UseProps & { readonly freed: number | undefined; readonly busy: boolean },
) {
  const { bytes, files, freeableBytes, lastCopyBytes, settings } = props.storage;
  const offered = Math.min(FREED_BYTES_MAX, freeableBytes);
  const limit = bytesInWords(settings.cacheBytes);
  return (
    <div className="dialog-choice storage-use" tabIndex={-1}>
      <strong>{t('used', { size: bytesInWords(bytes), limit, count: files })}</strong>
      <ProgressBar label={t('use')} value={bytes} max={Math.max(1, settings.cacheBytes)} />
      {offered > 0 && (
        <Button variant="primary" busy={props.busy} onClick={() => props.onFree(offered)}>
          {t('freeUp', { size: bytesInWords(offered) })}
        </Button>
      )}
      <p role="status">
        {props.freed !== undefined && t('freed', { size: bytesInWords(props.freed) })}
      </p>
      {(offered > 0 || (bytes > 0 && !lastCopyBytes)) && (
        <p className="soft small">{t(offered > 0 ? 'freeHint' : 'nothingToFree')}</p>
      )}
    </div>
  );
}

function PoolUses({ storage, pools, onFree }: UseProps & { readonly pools: readonly PoolView[] }) {
  const uses = storage.pools.filter(({ bytes }) => bytes > 0);
  if (uses.length === 0) return null;
  return (
    <section className="dialog-choice">
      <h3>{t('byPool')}</h3>
      <ul className="storage-pools">
        {uses.map(({ poolId, bytes, files, freeableBytes }) => {
          const known = pools.find(({ id }) => id === poolId);
          const pool = known ? poolName(known) : t('formerPool');
          const size = bytesInWords(freeableBytes);
          return (
            <li key={poolId}>
              <div>
                <bdi>{pool}</bdi>
                <p className="soft small">
                  {t('poolUse', { size: bytesInWords(bytes), count: files })}
                </p>
              </div>
              {freeableBytes > 0 && (
                <Button
                  variant="quiet"
                  aria-label={t('freeUpIn', { size, pool })}
                  onClick={() => onFree(freeableBytes, poolId)}
                >
                  {t('freeUp', { size })}
                </Button>
              )}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

/**
 * A limit below the current usage deletes files, so it must be confirmed. Otherwise, moving through the options with
 * the arrow keys would apply each of them.
 */
function Limits(props: {
  readonly storage: StorageView;
  readonly onSet: (settings: Partial<FileSettings>) => void;
}) {
  const { storage, onSet } = props;
  const { cacheBytes, askAboveBytes, askAboveMeteredBytes } = storage.settings;
  const [lower, setLower] = useState<number>();
  const chooseCache = (bytes: number) => {
    const deletes = bytes < Math.min(storage.bytes, cacheBytes) && storage.freeableBytes > 0;
    setLower(deletes ? bytes : undefined);
    if (!deletes) onSet({ cacheBytes: bytes });
  };
  const answer = (bytes: number) => {
    setLower(undefined);
    onSet({ cacheBytes: bytes });
    document.querySelector<HTMLElement>('.storage-limits details select')?.focus();
  };
  return (
    <section className="dialog-choice storage-limits">
      <h3>{t('limits')}</h3>
      <SelectField
        label={t('ask')}
        hint={t('askHint')}
        value={askAboveBytes}
        options={autoDownloadOptions(askAboveBytes)}
        onChoose={(bytes) => onSet({ askAboveBytes: bytes })}
      />
      <Advanced startsOpen={storage.bytes >= cacheBytes}>
        <SelectField
          label={t('cache')}
          hint={t('cacheHint')}
          value={lower ?? cacheBytes}
          options={cacheOptions(cacheBytes)}
          onChoose={chooseCache}
        />
        {lower !== undefined && (
          <div role="alert" className="dialog-form">
            <Caution>{t('cacheDeletes', { size: bytesInWords(lower) })}</Caution>
            <div className="dialog-actions">
              <Button onClick={() => answer(cacheBytes)}>{t('cancel')}</Button>
              <Button variant="danger" onClick={() => answer(lower)}>
                {t('cacheConfirm')}
              </Button>
            </div>
          </div>
        )}
        {networkConnection() !== undefined && (
          <SelectField
            label={t('askMetered')}
            value={askAboveMeteredBytes}
            options={autoDownloadOptions(askAboveMeteredBytes)}
            onChoose={(bytes) => onSet({ askAboveMeteredBytes: bytes })}
          />
        )}
      </Advanced>
    </section>
  );
}
