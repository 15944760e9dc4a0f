// The administrator's form for who may register, and for the limits on an account's devices and pools.

import { type Overview, USER_DEVICES_MAX, USER_POOLS_MAX } from '@rockpool/protocol';
import { type FormEvent, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

type Settings = Overview['settings'];
export type Counts = Omit<Settings, 'register'>;
/** Only the edited fields are sent, so that another administrator's changes to other fields are not overwritten. */
type Edits = Partial<Pick<Settings, 'register'> & Record<keyof Counts, string>>;

const WHO = ['admin', 'invited', 'everybody'] as const;
const COUNTS = ['devices', 'pools'] as const;

export function AccountLimits({
  settings,
  onSaved,
}: {
  readonly settings: Settings;
  readonly onSaved: () => Promise<void>;
}) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [edits, setEdits] = useState<Edits>();
  const [isSaved, setSaved] = useState(false);
  const max = { devices: USER_DEVICES_MAX, pools: USER_POOLS_MAX };
  const save = async (event: FormEvent) => {
    event.preventDefault();
    if (busy || edits === undefined) return;
    const { devices, pools, ...who } = edits;
    const counts = {
      ...(devices && { devices: Number(devices) }),
      ...(pools && { pools: Number(pools) }),
    };
    const saved = await run(() => rockpool.administer({ op: 'settings', ...who, ...counts }));
    if (!saved.ok) return;
    await onSaved();
    setEdits((now) => (now === edits ? undefined : now));
    setSaved(true);
  };
  return (
    <form onSubmit={save}>
      <h3>{t('limits')}</h3>
      <div className="admin-limits">
        <SelectField
          label={t('whoMayRegister')}
          value={edits?.register ?? settings.register}
          options={WHO.map((value) => ({ value, text: t(`register.${value}`) }))}
          onChoose={(register) => setEdits({ ...edits, register })}
        />
        {COUNTS.map((name) => (
          <TextField
            key={name}
            label={t(`limit.${name}`)}
            type="number"
            required
            min={1}
            max={max[name]}
            value={edits?.[name] ?? settings[name]}
            onChange={({ target }) => setEdits({ ...edits, [name]: target.value })}
          />
        ))}
      </div>
      {error && <Failure error={error} />}
      <div className="admin-actions">
        <Button type="submit" variant={edits && 'primary'}>
          {busy ? t('saving') : t('saveLimits')}
        </Button>
        <p role="status" className="soft small">
          {isSaved && !edits ? t('saved') : t('lowerLimitHint')}
        </p>
      </div>
    </form>
  );
}
