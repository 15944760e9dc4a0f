import { decodeKnownFields, map, uint } from '@rockpool/protocol';
import { useEffect, useState } from 'react';
import { Switch } from '../../../ui/switch.tsx';
import { t } from './texts.ts';

/** [BOX-2] Only servers that keep backups answer in this form. */
const infoSchema = map({ v: uint(), backup: map({ usedPercent: uint() }) });
const INFO_BYTES_MAX = 1024;
/** The form waits this long for the answer, so that a quick person gets the same default as a slow one. */
const ANSWER_WAIT_MS = 5_000;

/** Whether a new account is to be restorable, and the switch for that. It is off where the switch is not shown. */
export function useRestoreChoice(isNeeded: boolean) {
  const [isOn, setOn] = useState<boolean>();
  const [hasAsked, setAsked] = useState(false);
  useEffect(() => {
    if (!isNeeded) return;
    const ask = async () => {
      const body = new Uint8Array(await (await fetch('/mailbox')).arrayBuffer());
      if (decodeKnownFields(body, infoSchema, INFO_BYTES_MAX).ok) setOn((chosen) => chosen ?? true);
    };
    // Without an answer, the list of pools makes the offer later.
    void ask()
      .catch(() => setOn(undefined))
      .then(() => setAsked(true));
    const timer = setTimeout(() => setAsked(true), ANSWER_WAIT_MS);
    return () => clearTimeout(timer);
  }, [isNeeded]);
  const control = isOn !== undefined && (
    <div>
      <Switch label={t('restore')} isOn={isOn} busy={false} onChange={setOn}>
        {t('restoreHint')}
      </Switch>
    </div>
  );
  return { isOn: isOn === true, isKnown: hasAsked, control };
}
