import type { Relaying } from '@rockpool/client-core';
import { useCallback, useEffect, useId, useState } from 'react';
import { useServices, useView } from '../../services.ts';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { pairInWords, quotaOptions, stateInWords, usedInWords } from './relaying-words.ts';
import { t } from './texts.ts';
import './relaying-section.css';

/** The count is no part of the view, because it changes with every piece. */
const REFRESH_MS = 2_000;

/** What this device relays for others, and its quota. */
export function RelayingSection() {
  const { rockpool } = useServices();
  const { pools, ownPool } = useView();
  const { error, run } = useAction();
  const titleId = useId();
  const [relaying, setRelaying] = useState<Relaying>();
  const refresh = useCallback(async () => {
    const read = await rockpool.relaying();
    if (read.ok) setRelaying(read.value);
  }, [rockpool]);
  useEffect(() => {
    void refresh();
    const timer = setInterval(refresh, REFRESH_MS);
    return () => clearInterval(timer);
  }, [refresh]);
  if (relaying === undefined) return null;
  const { bytesPerDay, pause, pairs } = relaying;
  const allPools = ownPool === undefined ? pools : [ownPool, ...pools];
  return (
    <section className="relaying" aria-labelledby={titleId}>
      <h3 id={titleId}>{t('title')}</h3>
      <p className="soft small">{t('explanation')}</p>
      <SelectField
        label={t('quota')}
        value={bytesPerDay}
        options={quotaOptions(bytesPerDay)}
        onChoose={(bytes) => run(() => rockpool.setRelayQuota(bytes).finally(refresh))}
      />
      {bytesPerDay > 0 && <p className="small">{usedInWords(relaying)}</p>}
      <p className="small" role="status">
        {stateInWords(relaying)}
      </p>
      {pause === undefined && pairs.length > 0 && (
        <ul className="soft small" aria-label={t('pairs')}>
          {pairs.map((pair) => (
            <li key={`${pair.poolId}/${pair.deviceIds.join()}`}>{pairInWords(pair, allPools)}</li>
          ))}
        </ul>
      )}
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
