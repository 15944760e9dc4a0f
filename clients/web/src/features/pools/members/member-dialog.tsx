// The dialog for one member, in which this person mutes, silences, promotes or removes that member.

import type { ActionResult, MemberView, PoolView } from '@rockpool/client-core';
import { useState } from 'react';
import { useServices } from '../../../platform/services.ts';
import type { DialogProps, PoolProps } from '../../../shell/feature.ts';
import { isSilenced } from '../../../shell/rights.ts';
import { Avatar } from '../../../ui/avatar.tsx';
import { Button } from '../../../ui/button.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { shownName } from '../../../ui/distinct-name.ts';
import { Failure } from '../../../ui/failure.tsx';
import { poolName } from '../../../ui/pool-name.ts';
import { presenceOf } from '../../../ui/presence.ts';
import { Step } from '../../../ui/step.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { useSettled } from '../../../ui/use-settled.ts';
import { alwaysOnInWords } from '../../always-on/keepers.ts';
import { Choice as Checkbox } from '../create-pool.tsx';
import { type Outcomes, OutcomesDialog, useRepeatInOtherPools } from './also-in.tsx';
import { IgnorePerson } from './ignored-people.tsx';
import { presenceInWords, t } from './texts.ts';
import '../../../shell/details.css';

interface MemberProps {
  readonly pool: PoolView;
  readonly member: MemberView;
  readonly onOutcomes: (outcomes: Outcomes) => void;
  readonly onClose: () => void;
}

/**
 * `id` is the member's user id. The results of a change in several pools are state of this outer component, because
 * they must still be shown after the member has been removed.
 */
export function MemberDialog({ pool, id, onClose }: DialogProps & PoolProps) {
  const [outcomes, setOutcomes] = useState<Outcomes>();
  const member = pool.members.find(({ userId, isMe }) => userId === id && !isMe);
  if (outcomes) return <OutcomesDialog {...outcomes} onClose={onClose} />;
  return member && <Member {...{ pool, member, onClose }} onOutcomes={setOutcomes} />;
}

function Member(props: MemberProps) {
  const { pool, member, onClose } = props;
  const keeps = alwaysOnInWords([member]);
  const presence = presenceOf(member);
  const [removal, setRemoval] = useState<'asked' | 'cancelled'>();
  const isInCharge = pool.role === 'owner' && !pool.chat;
  if (removal === 'asked' && isInCharge && member.isRemovable) {
    return (
      <Dialog title={shownName(member)} onClose={onClose}>
        <Removal {...props} onCancel={() => setRemoval('cancelled')} />
      </Dialog>
    );
  }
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
      {isInCharge && (
        <OwnerChoices
          {...props}
          wasAsked={removal === 'cancelled'}
          onAsk={() => setRemoval('asked')}
        />
      )}
    </Dialog>
  );
}

/**
 * Returns true for a moment after a toggle button has flipped, so that it can be disabled. A slow double tap, which
 * `ignoreStraySecondTaps` does not catch, would otherwise undo the action.
 */
function useHasJustToggled(isOn: boolean): boolean {
  return useSettled(isOn, isOn) !== isOn;
}

export function Silence({ pool, member }: MemberProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const isOn = isSilenced(pool, member);
  const hasTurned = useHasJustToggled(isOn);
  return (
    <Choice title={t('silence.title')} text={t('silence.effect', { name: member.name })}>
      <Button
        busy={busy || hasTurned}
        onClick={() => run(() => rockpool.setSilenced(pool.id, member.userId, !isOn))}
      >
        {t(isOn ? 'silence.end' : 'silence')}
      </Button>
      {error !== undefined && <Failure error={error} />}
    </Choice>
  );
}

function Role({ pool, member, onOutcomes, onClose }: MemberProps) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const { userId, name, role } = member;
  const isOwner = role === 'owner';
  const hasTurned = useHasJustToggled(isOwner);
  const also = useRepeatInOtherPools(
    pool,
    member,
    (it) => it.role === role && (!isOwner || it.isRemovable),
  );
  // An owner may have made or seen any of the open invites, so demoting an owner ends the invites, and the dialog warns
  // of that.
  const invitesEnd = pool.invites.length > 0 ? t('role.invitesEnd') : '';
  const label = t(isOwner ? 'role.makeMember' : 'role.makeOwner');
  const changeIn = ({ id }: PoolView) => rockpool.setRole(id, userId, isOwner ? 'member' : 'owner');
  const change = async () => {
    if (also.changeAll) await also.changeAll(label, changeIn, onOutcomes);
    else if ((await run(() => changeIn(pool))).ok) onClose();
  };
  return (
    <Choice
      title={t('role.title')}
      text={isOwner ? `${t('role.staysMember', { name })} ${invitesEnd}` : t('role.ownerRights')}
    >
      {also.choices}
      <Button busy={busy || hasTurned} onClick={change}>
        {label}
      </Button>
      {error !== undefined && <Failure error={error} />}
    </Choice>
  );
}

function OwnerChoices(
  props: MemberProps & { readonly wasAsked: boolean; readonly onAsk: () => void },
) {
  const { name, role, isRemovable, isDeleted } = props.member;
  const isMember = role === 'member' && !isDeleted;
  return (
    <>
      {isMember && <Silence {...props} />}
      {(isMember || (role === 'owner' && isRemovable)) && <Role {...props} />}
      {isRemovable ? (
        <Choice title={t('removal.title')} text={t('removal.effect', { name })}>
          <Button variant="danger" autoFocus={props.wasAsked} onClick={props.onAsk}>
            {t('removal.action')}
          </Button>
        </Choice>
      ) : (
        <p className="soft">{t('removal.senior', { name })}</p>
      )}
    </>
  );
}

/**
 * Returns the invites that a removal offers to withdraw. A deleted account cannot use an invite, and removing an owner
 * ends the invites anyway.
 */
function invitesToWithdraw({ invites }: PoolView, { role, isDeleted }: MemberView) {
  return role === 'member' && !isDeleted ? invites : [];
}

function Removal(props: MemberProps & { readonly onCancel: () => void }) {
  const { pool, member, onClose } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [withdraws, setWithdraws] = useState(true);
  const { userId, role } = member;
  const [deletes, setDeletes] = useState(false);
  const also = useRepeatInOtherPools(pool, member, (it) => it.isRemovable);
  const invites = also.places.flatMap((it) => invitesToWithdraw(it.pool, it.member));
  const removeFrom = async (from: PoolView, there: MemberView) => {
    const removed = await (deletes
      ? rockpool.removeWithMessages(from.id, userId)
      : rockpool.endMembership(from.id, userId));
    if (!removed.ok) return removed;
    const withdrawn: ActionResult[] = [];
    for (const { id } of withdraws ? invitesToWithdraw(from, there) : [])
      withdrawn.push(await rockpool.withdrawInvite(from.id, id));
    return withdrawn.find(({ ok }) => !ok) ?? removed;
  };
  const remove = async () => {
    const title = t('removal.outcomes', { name: shownName(member) });
    if (also.changeAll) await also.changeAll(title, removeFrom, props.onOutcomes);
    else if ((await run(() => removeFrom(pool, member))).ok) onClose();
  };
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {t('removal.question', { name: shownName(member), pool: poolName(pool) })}
      </p>
      <p className="soft small">{t('removal.effect', { name: member.name })}</p>
      {role === 'owner' && pool.invites.length > 0 && <p>{t('role.invitesEnd')}</p>}
      {also.choices}
      <Checkbox isChosen={deletes} onChange={setDeletes}>
        {t('removal.delete')}
      </Checkbox>
      {invites.length > 0 && (
        <Checkbox isChosen={withdraws} onChange={setWithdraws}>
          {t('removal.withdraw', { count: invites.length })}
        </Checkbox>
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{t('cancel')}</Button>
        <Button variant="danger" busy={busy} onClick={remove}>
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
