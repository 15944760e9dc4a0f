import type { Id } from '@rockpool/client-core';
import { useServices } from '../../platform/services.ts';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { askOptions } from './size-options.ts';
import { t } from './texts.ts';
import { useStorage } from './use-storage.ts';
import './storage.css';

const AS_OTHERS = -1;

/** Up to which size the files of one pool come to this device by themselves. */
export function PoolLimit({ poolId }: { readonly poolId: Id }) {
  const { rockpool, isBorrowed } = useServices();
  const { storage, error, change } = useStorage();
  if (storage === undefined || isBorrowed) return null;
  const limit = storage.settings.askAboveBytesByPool[poolId];
  const set = async (bytes: number) => {
    // Another tab may have changed the limit of another pool.
    const now = await rockpool.storage();
    if (!now.ok) return now;
    const { [poolId]: _, ...others } = now.value.settings.askAboveBytesByPool;
    const askAboveBytesByPool = bytes === AS_OTHERS ? others : { ...others, [poolId]: bytes };
    return rockpool.setFileSettings({ askAboveBytesByPool });
  };
  return (
    <section>
      <h3>{t('inPool')}</h3>
      <div className="storage-pool-limit">
        <SelectField
          label={t('ask')}
          value={limit ?? AS_OTHERS}
          options={[{ value: AS_OTHERS, text: t('asOthers') }, ...askOptions(limit ?? 0)]}
          onChoose={(bytes) => change(() => set(bytes))}
        />
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}
