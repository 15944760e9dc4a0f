import type { InviteView, PoolView } from '@rockpool/client-core';
import { Check, Copy } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { rich } from '../../language/rich.ts';
import { useServices, useView } from '../../services.ts';
import { isAtPhoneAddress, isOnLocalhost } from '../../ui/address-kind.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { QrCode } from '../../ui/qr-code.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { updateFirst } from '../members/older-versions.ts';
import { OpenInvites } from './open-invites.tsx';
import { t } from './texts.ts';

/** How many people one link can admit. */
const GROUPS = [1, 5, 20, 100];

/** Creates a link for one person when it opens, and shows it as text and as QR code. */
export function InviteDialog(props: {
  readonly pool: PoolView;
  /** The last link that was made here. */
  readonly made: InviteView | undefined;
  readonly onMade: (invite: InviteView) => void;
  readonly onClose: () => void;
}) {
  const { rockpool } = useServices();
  const { status, isDeviceUnknown, isSuspended } = useView().server;
  const isOnline = status === 'online';
  const { busy, error, run } = useAction();
  const open = props.pool.invites.find(({ id }) => id === props.made?.id);
  const invite = open && props.made && { ...props.made, usesLeft: open.usesLeft };
  const [copied, setCopied] = useState<boolean>();
  // Effects may run twice in development; a second link would be a second valid invite.
  const asked = useRef(invite !== undefined);
  const [uses, setUses] = useState(1);
  /** How many people the link admits that is shown. */
  const [made, setMade] = useState(1);
  const ask = async () => {
    asked.current = true;
    setCopied(undefined);
    const result = await run(() => rockpool.invite(props.pool.id, uses));
    if (!result.ok) return;
    setMade(uses);
    props.onMade(result.value);
  };
  useEffect(() => {
    if (!asked.current && isOnline) void ask();
  });
  const caution = updateFirst(props.pool, 'invite');
  const isSpent = invite === undefined && error === undefined && asked.current && !busy;
  return (
    <Dialog title={t('title', { pool: props.pool.name })} onClose={props.onClose}>
      {error !== undefined && (
        <>
          <Failure error={error} />
          <div className="dialog-actions">
            <Button look="primary" onClick={() => ask()}>
              {t('tryAgain')}
            </Button>
          </div>
        </>
      )}
      {isSpent && (
        <>
          <p role="status">{t('spent')}</p>
          <div className="dialog-actions">
            <Button look="primary" onClick={() => ask()}>
              {t('another')}
            </Button>
          </div>
        </>
      )}
      {invite === undefined && error === undefined && !isSpent && (
        <p role="status">
          {isOnline || asked.current
            ? t('making')
            : isDeviceUnknown || isSuspended
              ? t('refused')
              : t('offline')}
        </p>
      )}
      {invite !== undefined && (
        <>
          {isOnLocalhost() || isAtPhoneAddress() ? (
            <LocalLinkCaution />
          ) : (
            <QrCode text={invite.link} label={t('qrCode')} />
          )}
          <TextField
            label={t('link')}
            value={invite.link}
            readOnly
            dir="ltr"
            onFocus={(event) => event.target.select()}
            hint={t('linkHint', {
              count: invite.usesLeft,
              date: dateInWords(invite.expiryMs, 'weekdayAndDay'),
            })}
          />
          {copied === false && <p role="alert">{t('copyRefused')}</p>}

          <Button
            look="primary"
            icon={copied ? <Check aria-hidden="true" /> : <Copy aria-hidden="true" />}
            onClick={() => void copyText(invite.link).then(setCopied)}
          >
            {copied === true ? t('copied') : t('copy')}
          </Button>

          <SelectField
            label={t('howMany')}
            value={uses}
            options={GROUPS.map((count) => ({ value: count, text: t('people', { count }) }))}
            onChoose={setUses}
          />
          {uses !== made && (
            <Button busy={busy} onClick={() => ask()}>
              {t('makeFor', { count: uses })}
            </Button>
          )}
          {caution !== undefined && <Caution>{caution}</Caution>}
        </>
      )}
      <OpenInvites pool={props.pool} />
    </Dialog>
  );
}

function LocalLinkCaution() {
  const { phoneOrigin } = useView().server;
  const option = <code>--host</code>;
  if (!isOnLocalhost()) return <Caution>{rich(t, 'noAccounts', { option })}</Caution>;
  return (
    <Caution>
      {rich(t, 'loopback', { option })}{' '}
      {phoneOrigin && rich(t, 'ownPhone', { address: <code>{phoneOrigin}</code> })}
    </Caution>
  );
}
