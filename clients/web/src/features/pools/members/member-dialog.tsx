import type { MemberView, PoolView } from '@rockpool/client-core';
import { useState } from 'react';
import { useServices } from '../../../platform/services.ts';
import { Avatar } from '../../../ui/avatar.tsx';
import { Button } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { Failure } from '../../../ui/failure.tsx';
import { poolName } from '../../../ui/pool-name.ts';
import { presenceOf } from '../../../ui/presence.ts';
import { Step } from '../../../ui/step.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { alwaysOnInWords } from '../../always-on/keepers.ts';
import { Choice as Checkbox } from '../create-pool.tsx';
import { IgnorePerson } from './ignored-people.tsx';
import { presenceInWords, t } from './texts.ts';
import '../../../shell/details.css';

/** What this person can change about a member. */
export function MemberDialog(props: {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onClose: () => void;
}) {
  const { pool, member, onClose } = props;
  const keeps = alwaysOnInWords([member]);
  const presence = presenceOf(member);
  return (
    <Dialog title={shownName(member)} onClose={onClose}>
      <div className="member-summary">
        <Avatar
          name={member.name}
          hue={member.hue}
          picture={member.picture}
          online={presence === 'online'}
        />
        <p className="soft">{presenceInWords(member)}</p>
        {member.role === 'owner' && !pool.chat && (
          <span className="details-role">{t('owner')}</span>
        )}
      </div>
      {keeps !== undefined && (
        <p>
          {keeps} {t('keeps.ends')}
        </p>
      )}
      <IgnorePerson pool={pool} member={member} />
      {pool.role === 'owner' && !pool.chat && <OwnerChoices {...props} />}
    </Dialog>
  );
}

function OwnerChoices(props: {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onClose: () => void;
}) {
  const { pool, member, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [removal, setRemoval] = useState<'asked' | 'cancelled'>();
  const { userId, name, role, isRemovable } = member;
  // An owner may have made or seen any of the open invites, so the dialog warns that they will end.
  const invitesEnd = role === 'owner' && pool.invites.length > 0 ? t('role.invitesEnd') : '';
  const change = async (to: 'owner' | 'member') => {
    const changed = await run(() => rockpool.setRole(pool.id, userId, to));
    if (changed.ok) onClose();
  };
  return (
    <>
      {role === 'member' && !member.isDeleted && (
        <Choice title={t('role.title')} text={t('role.ownerRights')}>
          <Button busy={busy} onClick={() => change('owner')}>
            {t('role.makeOwner')}
          </Button>
        </Choice>
      )}
      {role === 'owner' && isRemovable && (
        <Choice title={t('role.title')} text={`${t('role.staysMember', { name })} ${invitesEnd}`}>
          <Button busy={busy} onClick={() => change('member')}>
            {t('role.makeMember')}
          </Button>
        </Choice>
      )}
      {isRemovable ? (
        <Choice title={t('removal.title')} text={t('removal.effect', { name })}>
          {removal === 'asked' ? (
            <Removal {...props} onCancel={() => setRemoval('cancelled')} />
          ) : (
            <Button
              look="danger"
              busy={busy}
              autoFocus={removal === 'cancelled'}
              onClick={() => setRemoval('asked')}
            >
              {t('removal.action')}
            </Button>
          )}
        </Choice>
      ) : (
        <p className="soft">{t('removal.senior', { name })}</p>
      )}
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

function Removal(props: {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onCancel: () => void;
  readonly onClose: () => void;
}) {
  const { pool, member, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [withdraws, setWithdraws] = useState(true);
  const { userId, role } = member;
  // A deleted account can use no invite.
  const invites = role === 'member' && !member.isDeleted ? pool.invites : [];
  const remove = async () => {
    const removed = await run(() => rockpool.endMembership(pool.id, userId));
    if (!removed.ok) return;
    for (const { id } of withdraws ? invites : []) {
      await run(() => rockpool.withdrawInvite(pool.id, id));
    }
    onClose();
  };
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {t('removal.question', { name: shownName(member), pool: poolName(pool) })}
      </p>
      {role === 'owner' && pool.invites.length > 0 && <p>{t('role.invitesEnd')}</p>}
      {invites.length > 0 && (
        <Checkbox isChosen={withdraws} onChange={setWithdraws}>
          {t('removal.withdraw', { count: invites.length })}
        </Checkbox>
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{t('cancel')}</Button>
        <Button look="danger" busy={busy} onClick={remove}>
          {t('removal.confirm')}
        </Button>
      </div>
    </Step>
  );
}

function Choice(props: {
  readonly title: string;
  readonly text: string;
  readonly children: React.ReactNode;
}) {
  return (
    <section className="dialog-choice">
      <h3>{props.title}</h3>
      <p className="soft small">{props.text}</p>
      {props.children}
    </section>
  );
}
