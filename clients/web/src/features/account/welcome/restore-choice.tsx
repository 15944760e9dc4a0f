// The switch on the sign-up form that makes a new account restorable from the servers' backup.

import { decodeKnownFields, map, uint } from '@rockpool/protocol';
import { useEffect, useState } from 'react';
import { Switch } from '../../../ui/switch.tsx';
import { t } from './texts.ts';

/** [BOX-2] Only servers that keep backups send an answer that matches this schema. */
const infoSchema = map({ v: uint(), backup: map({ usedPercent: uint() }) });
const INFO_BYTES_MAX = 1024;
/**
 * The form cannot be submitted until the server has said whether it keeps backups, or until this time has passed.
 * Otherwise somebody who submits quickly would get a different default.
 */
const BACKUP_INFO_TIMEOUT_MS = 5_000;

/** Returns the switch and its value, which is false while the switch is not shown. */
export function useRestoreChoice(isNeeded: boolean) {
  const [isOn, setOn] = useState<boolean>();
  const [hasAsked, setAsked] = useState(false);
  useEffect(() => {
    if (!isNeeded) return;
    const ask = async () => {
      const body = new Uint8Array(await (await fetch('/mailbox')).arrayBuffer());
      if (decodeKnownFields(body, infoSchema, INFO_BYTES_MAX).ok) setOn((chosen) => chosen ?? true);
    };
    // If the server does not answer, the list of pools offers the choice later.
    void ask()
      .catch(() => setOn(undefined))
      .then(() => setAsked(true));
    const timer = setTimeout(() => setAsked(true), BACKUP_INFO_TIMEOUT_MS);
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
