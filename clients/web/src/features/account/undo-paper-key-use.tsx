// The dialog step for a person whose paper key somebody else has used.

import type { Me, PaperKeyUse } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { ownDeviceName } from '../../ui/device-words.ts';
import { Failure } from '../../ui/failure.tsx';
import { contentOnUse } from '../../ui/on-use.tsx';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';
import { passkeyInWords } from './passkeys.tsx';
import { t } from './texts.ts';
import './undo-paper-key-use.css';

const CreatePaperKey = contentOnUse(
  async () => (await import('./create-paper-key.tsx')).CreatePaperKey,
);

/** Revokes, in one step, the access that somebody else has gained with the paper key. */
export function UndoPaperKeyUse(props: {
  /** The uses of the paper key up to this time were the person's own. */
  readonly afterMs: number;
  readonly onCancel: () => void;
  readonly onUndone: () => void;
  /** Called instead of `onUndone` if the account got a new paper key in the same step. */
  readonly onReplaced: () => void;
}) {
  const { afterMs } = props;
  const { rockpool } = useServices();
  const { me } = useView();
  const { busy, error, run } = useAction();
  const [use, setUse] = useState<PaperKeyUse>();
  const [isReplacing, setReplacing] = useState(false);
  useEffect(() => {
    void rockpool.findPaperKeyUse(afterMs).then((found) => found.ok && setUse(found.value));
  }, [rockpool, afterMs]);
  const isGone =
    use?.isKeyKnown === false && use.deviceIds.length === 0 && use.passkeyIds.length === 0;
  if (isReplacing) {
    return (
      <CreatePaperKey
        isReplacing
        lead={t('undo.newKeyFirst')}
        add={(code, former) => rockpool.undoPaperKeyUse(afterMs, code, former)}
        onCancel={props.onCancel}
        onAdded={props.onReplaced}
      />
    );
  }
  const undo = async () => {
    if (use?.needsNewKey) return setReplacing(true);
    if (isGone || (await run(() => rockpool.undoPaperKeyUse(afterMs))).ok) props.onUndone();
  };
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {isGone ? t('undo.gone') : t('undo.lead')}
      </p>
      {use !== undefined && me !== undefined && !isGone && (
        <ul className="undone-paper-key-use" aria-label={t('undo.label')}>
          {namesOf(use, me).map((name) => (
            <li key={name}>{name}</li>
          ))}
        </ul>
      )}
      {!isGone && <p className="soft small">{t('undo.ifYours')}</p>}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{t('cancel')}</Button>
        <Button variant="primary" busy={busy} disabled={use === undefined} onClick={undo}>
          {isGone || use?.needsNewKey ? t('undo.goOn') : t('undo.action')}
        </Button>
      </div>
    </Step>
  );
}

function namesOf({ deviceIds, passkeyIds, isKeyKnown }: PaperKeyUse, me: Me): readonly string[] {
  const devices = me.devices.filter(({ deviceId }) => deviceIds.includes(deviceId));
  const names = [
    ...devices.map((device) => ownDeviceName(device, me.devices).full),
    ...me.passkeys.flatMap((passkey, at) =>
      passkeyIds.includes(passkey.passkeyId) ? passkeyInWords(passkey, at) : [],
    ),
    ...(isKeyKnown ? [t('undo.paperKey')] : []),
  ];
  return names.length > 0 ? names : [t('undo.signedOutDevice')];
}
