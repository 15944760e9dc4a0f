// The section of the devices dialog that shows what this device relays for other devices, and sets its daily quota.

import { useCallback, useId } from 'react';
import english from '../../../messages/en/relaying.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { usePolled } from '../../ui/use-polled.ts';
import { pairInWords, quotaOptions, relayedTodayInWords, stateInWords } from './relaying-words.ts';
import './relaying-section.css';

const t = texts('relaying', english);

export function RelayingSection() {
  const { rockpool } = useServices();
  const { pools, ownPool } = useView();
  const { error, run } = useAction();
  const titleId = useId();
  const { value: relaying, refresh } = usePolled(
    useCallback(() => rockpool.relaying(), [rockpool]),
  );
  if (relaying === undefined) return null;
  const { bytesPerDay, pause, pairs } = relaying;
  const allPools = ownPool === undefined ? pools : [ownPool, ...pools];
  return (
    <section className="dialog-section" aria-labelledby={titleId}>
      <h3 id={titleId}>{t('title')}</h3>
      <p className="soft small">{t('explanation')}</p>
      <SelectField
        label={t('quota')}
        value={bytesPerDay}
        options={quotaOptions(bytesPerDay)}
        onChoose={(bytes) => run(() => rockpool.setRelayQuota(bytes).finally(refresh))}
      />
      {bytesPerDay > 0 && <p className="small">{relayedTodayInWords(relaying)}</p>}
      <p className="small" role="status">
        {stateInWords(relaying)}
      </p>
      {pause === undefined && pairs.length > 0 && (
        <ul className="relaying-pairs soft small" aria-label={t('pairs')}>
          {pairs.map((pair) => (
            <li key={`${pair.poolId}/${pair.deviceIds.join()}`}>{pairInWords(pair, allPools)}</li>
          ))}
        </ul>
      )}
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
