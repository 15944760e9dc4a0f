import type { PoolView } from '@rockpool/client-core';
import { defaultNotifyLevel } from '@rockpool/protocol/push';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { levelOf } from './news.ts';
import { useNotificationSettings } from './settings.ts';
import { t } from './texts.ts';
import './notifications.css';

const LEVELS = ['all', 'mentions', 'none'] as const;

/** Which messages of a pool the person is told of. */
export function PoolLevel({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { me } = useView();
  const { isOn } = useNotificationSettings();
  const { error, run } = useAction();
  if (me === undefined || me.temporaryUntilMs !== undefined) return null;
  const usual = t(`default.${defaultNotifyLevel(pool.members.length)}`);
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className="notifications-level">
        <SelectField
          label={t('level')}
          hint={t(`hint.${levelOf(pool)}`, {
            name: (pool.members.find(({ isMe }) => isMe) ?? me).name,
          })}
          value={pool.notifyLevel ?? 'default'}
          options={[
            { value: 'default', text: usual },
            ...LEVELS.map((value) => ({ value, text: t(`level.${value}`) })),
          ]}
          onChoose={(level) =>
            run(() => rockpool.setNotifyLevel(pool.id, level === 'default' ? undefined : level))
          }
        />
        {!isOn && levelOf(pool) !== 'none' && (
          <Button look="quiet" onClick={() => openDialog('notifications')}>
            {t('offInBrowser')}
          </Button>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}
