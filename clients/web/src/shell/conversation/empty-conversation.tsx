// The placeholders that a conversation shows while it has no messages.

import type { PoolView } from '@rockpool/client-core';
import { Forward, Plus, UserPlus } from 'lucide-react';
import { rich } from '../../platform/language/rich.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { awaitsOwnDevice } from '../../ui/presence.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { poolTraits } from '../traits.ts';
import { usesMailbox } from './only-here.ts';
import { t } from './texts.ts';

/** Says that the history arrives once a member is online or, if one already is, that this device is connecting. */
export function historyInWords({ members }: PoolView): string {
  return t(members.some((it) => it.online && !it.isMe) ? 'connectingToMembers' : 'historyComes');
}

/** Explains why a conversation is empty, and offers the next step. */
export function EmptyConversation(props: {
  readonly pool: PoolView;
  readonly awaitsHistory: boolean;
  readonly onInvite: () => void;
}) {
  const { pair, awaits } = poolTraits(props.pool);
  const takesLong = useSettled(props.awaitsHistory, false);
  if (props.awaitsHistory) {
    // Whether the pool has a mailbox may not be known yet, so the text does not say where messages are kept.
    return (
      <section className="nobody-yet" role="status">
        {takesLong && (
          <>
            <h2>{t('nothingYet')}</h2>
            <p className="soft">
              {awaits === 'fetching' ? t('fetching') : historyInWords(props.pool)}
            </p>
          </>
        )}
      </section>
    );
  }
  if (pair !== undefined) {
    return (
      <section className="nobody-yet">
        <PoolAvatar pool={props.pool} isOwn={false} />
        <p className="soft">{pair.empty(props.pool)}</p>
      </section>
    );
  }
  return (
    <section className="nobody-yet">
      <PoolAvatar pool={props.pool} isOwn={false} />
      <h2>{t('nobodyYet')}</h2>
      {!usesMailbox(props.pool) && <p className="soft">{t('inviteHint')}</p>}
      {props.pool.role === 'owner' && (
        <Button variant="primary" icon={<UserPlus aria-hidden="true" />} onClick={props.onInvite}>
          {t('inviteSomebody')}
        </Button>
      )}
    </section>
  );
}

/** Explains "My devices" while nothing is in it. */
export function EmptyOwnPool({ pool }: { readonly pool: PoolView }) {
  const { me } = useView();
  return (
    <section className="nobody-yet">
      <PoolAvatar pool={pool} isOwn />
      <h2>{t('emptyTitle')}</h2>
      <p className="soft">
        {rich(t, 'emptyLead', { icon: <Forward role="img" aria-label={t('save')} /> })}
      </p>
      {awaitsOwnDevice(me) && <p className="soft">{t('awaitsDevice')}</p>}
      {me?.devices.length === 1 && (
        <Button
          variant="primary"
          icon={<Plus aria-hidden="true" />}
          onClick={() => openDialog('add-device')}
        >
          {t('addFirstDevice')}
        </Button>
      )}
    </section>
  );
}
