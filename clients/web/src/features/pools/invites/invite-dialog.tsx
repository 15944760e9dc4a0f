// The dialog that creates, shows and withdraws a pool's invite links.

import type { PoolView } from '@rockpool/client-core';
import { Check, Copy, Share2 } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import english from '../../../../messages/en/invite.json' with { type: 'json' };
import { isAtPhoneAddress, isOnLocalhost } from '../../../platform/address-kind.ts';
import { rich } from '../../../platform/language/rich.ts';
import { texts } from '../../../platform/language/texts.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { renderSlot, useSlots } from '../../../shell/slots.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { copyText } from '../../../ui/copy-text.ts';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { TextField } from '../../../ui/field.tsx';
import { poolName } from '../../../ui/pool-name.ts';
import { QrCode } from '../../../ui/qr-code.tsx';
import { SelectField } from '../../../ui/select-field.tsx';
import { canShare, share } from '../../../ui/share-sheet.ts';
import { Switch } from '../../../ui/switch.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { dateInWords } from '../../../ui/words.ts';
import type { MadeInvite } from './use-made-invite.ts';
import './open-invites.css';

const t = texts('invite', english);

const USE_COUNTS = [1, 5, 20, 100];
/** The choices for how many days a link works. The first is the default. */
const DAYS = [7, 14, 30] as const;

/** Returns how many people a new link admits by default: the largest choice if the servers have a mailbox, else one. */
function useDefaultUses({ mailbox }: PoolView): number {
  const { me } = useView();
  return me?.mailbox !== undefined || mailbox?.isOn ? Math.max(...USE_COUNTS) : 1;
}

/** Shows the last link if it still works. Otherwise the dialog creates a new link when it opens. */
export function InviteDialog(props: {
  readonly pool: PoolView;
  /** The last link that was created in this browser. */
  readonly made: MadeInvite | undefined;
  readonly onMade: (invite: MadeInvite) => void;
  readonly onClose: () => void;
}) {
  const { rockpool } = useServices();
  const { status, isDeviceUnknown, isSuspended, isBehind } = useView().server;
  const isOnline = status === 'online';
  const { busy, error, run } = useAction();
  const history = props.pool.rules?.history ?? 'all';
  // [WEL-5] A link is stale once its welcome (the recent messages for newcomers) is not updated any more. Only a link
  // that was stale on opening is replaced, because one member's wrong clock can make every new link stale at once.
  const [staleId] = useState(props.pool.staleInviteIds?.find((id) => id === props.made?.id));
  const isStale = staleId !== undefined && staleId === props.made?.id;
  const isCurrent = (props.made?.history ?? 'all') === history && !isStale;
  const open = props.pool.invites.find(({ id }) => isCurrent && id === props.made?.id);
  const invite = open && props.made && { ...props.made, usesLeft: open.usesLeft };
  const [earlierId] = useState(invite?.id);
  // Effects may run twice in development; a second link would be a second valid invite.
  const asked = useRef(invite !== undefined);
  const [chosen, setUses] = useState(invite?.uses);
  const defaultUses = useDefaultUses(props.pool);
  const uses = chosen ?? defaultUses;
  const [days, setDays] = useState(invite?.days ?? DAYS[0]);
  const isChosen = uses === invite?.uses && days === invite.days;
  const ask = async () => {
    asked.current = true;
    setUses(uses);
    const result = await run(() => rockpool.invite(props.pool.id, uses, days));
    if (result.ok) props.onMade({ ...result.value, uses, days, history });
  };
  useEffect(() => {
    if (!asked.current && isOnline) void ask();
  });
  const newcomer = useNewcomer(props.pool, invite?.id);
  const isSpent = invite === undefined && error === undefined && asked.current && !busy;
  return (
    <Dialog title={t('title', { pool: poolName(props.pool) })} onClose={props.onClose}>
      {error !== undefined && <Failure error={error} />}
      {(isSpent || newcomer) && (
        <p role="status">{newcomer ? t('joined', { name: newcomer.name }) : t('spent')}</p>
      )}
      {(isSpent || error !== undefined) && (
        <div className="dialog-actions">
          <Button variant="primary" onClick={ask}>
            {isSpent ? t('another') : t('tryAgain')}
          </Button>
        </div>
      )}
      {invite === undefined && error === undefined && !isSpent && (
        <p role="status">
          {isOnline || asked.current
            ? t('making')
            : isDeviceUnknown || isSuspended || isBehind
              ? t('refused')
              : t('offline')}
        </p>
      )}
      {invite !== undefined && (
        <>
          <ShownLink key={invite.id} invite={invite} isChosen={isChosen} />
          {invite.id === earlierId && <p className="soft small">{t('earlier')}</p>}
          <SelectField
            label={t('howMany')}
            value={uses}
            options={USE_COUNTS.map((count) => ({ value: count, text: t('people', { count }) }))}
            onChoose={setUses}
          />
          <SelectField
            label={t('howLong')}
            value={days}
            options={DAYS.map((count) => ({ value: count, text: t('days', { count }) }))}
            onChoose={setDays}
          />
          <Button variant={isChosen ? 'plain' : 'primary'} busy={busy} onClick={ask}>
            {uses === invite.uses ? t('another') : t('makeFor', { count: uses })}
          </Button>
        </>
      )}
      <OtherChoices pool={props.pool} />
      <OpenInvites pool={props.pool} />
    </Dialog>
  );
}

/** Returns the last person who has joined since the dialog began to show its current link. */
function useNewcomer({ members }: PoolView, inviteId: string | undefined) {
  const [before, setBefore] = useState({ inviteId, members });
  if (inviteId !== undefined && inviteId !== before.inviteId) setBefore({ inviteId, members });
  return members.findLast(({ userId }) => !before.members.some((it) => it.userId === userId));
}

export function ShownLink(props: {
  readonly invite: MadeInvite & { readonly usesLeft: number };
  /** Whether this link was made for the numbers of people and days that are selected in the dialog. */
  readonly isChosen: boolean;
}) {
  const { namedLink, usesLeft, expiryMs } = props.invite;
  const [hasNames, setHasNames] = useState(true);
  const link = hasNames ? namedLink : props.invite.link;
  const [copied, setCopied] = useState<boolean>();
  const copy = () => copyText(link).then(setCopied);
  const hasSheet = canShare({ url: link });
  return (
    <>
      {isOnLocalhost() || isAtPhoneAddress() ? (
        <LocalLinkCaution />
      ) : (
        <QrCode text={link} label={t('qrCode')} />
      )}
      <TextField
        label={t('link')}
        value={link}
        readOnly
        dir="ltr"
        onFocus={(event) => event.target.select()}
        hint={t('linkHint', { count: usesLeft, date: dateInWords(expiryMs, 'weekdayAndDay') })}
      />
      {copied === false && <p role="alert">{t('copyRefused')}</p>}
      {hasSheet && (
        <Button
          variant="primary"
          disabled={!props.isChosen}
          icon={<Share2 aria-hidden="true" />}
          onClick={async () => (await share({ url: link })) === 'failed' && copy()}
        >
          {t('share')}
        </Button>
      )}
      <Button
        variant={hasSheet ? 'plain' : 'primary'}
        disabled={!props.isChosen}
        icon={copied ? <Check aria-hidden="true" /> : <Copy aria-hidden="true" />}
        onClick={copy}
      >
        {copied === true ? t('copied') : t('copy')}
      </Button>
      <div>
        <Switch
          label={t('withNames')}
          isOn={hasNames}
          busy={false}
          onChange={(isOn) => {
            setHasNames(isOn);
            setCopied(undefined);
          }}
        >
          {t('withNamesHint')}
        </Switch>
      </div>
    </>
  );
}

function OtherChoices(props: { readonly pool: PoolView }) {
  return renderSlot(useSlots().inviteChoices, props);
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

/** Lists the pool's invites that can still be used, whoever created them. */
function OpenInvites({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  if (pool.invites.length === 0) return null;
  return (
    <section>
      <h3>{t('open')}</h3>
      <ul className="open-invites">
        {pool.invites.map(({ id, usesLeft, expiryMs }) => (
          <li key={id}>
            <span>
              {t('openInvite', { count: usesLeft, date: dateInWords(expiryMs, 'shortDayAndTime') })}
              {pool.staleInviteIds?.includes(id) && ` · ${t('stale')}`}
            </span>
            <Button
              variant="quiet"
              busy={busy}
              onClick={() => run(() => rockpool.withdrawInvite(pool.id, id))}
            >
              {t('withdraw')}
            </Button>
          </li>
        ))}
      </ul>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
