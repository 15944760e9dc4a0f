// Banners above a conversation. They suggest choosing a second owner, replacing an invite link that brings newcomers no
// new messages, or changing a duplicate name. Others report that messages expire, or that an account is deleted.

import { nameKey, type PoolView } from '@rockpool/client-core';
import { Link, Timer, UserPlus, Users, UserX, X } from 'lucide-react';
import { type ReactNode, useReducer } from 'react';
import { pageFlag } from '../../platform/page-flag.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { PoolBanner } from '../../shell/banners/ranked-banners.ts';
import { focusPane } from '../../shell/focus.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { t } from './members/texts.ts';

export function useSecondOwnerBanner({ id, asksForOwner }: PoolView): PoolBanner | undefined {
  const { rockpool } = useServices();
  if (!asksForOwner) return undefined;
  const content = (
    <BannerContent
      icon={<UserPlus aria-hidden="true" />}
      text={t('second.note')}
      hide={t('second.decline')}
      onHide={() => rockpool.declineSecondOwner(id)}
    >
      <Button onClick={() => openDialog('second-owner')}>{t('second.choose')}</Button>
    </BannerContent>
  );
  return { topic: 'secondOwner', content };
}

export function useDeletedMemberBanner({ id, members, chat }: PoolView): PoolBanner | undefined {
  const [, update] = useReducer((count: number) => count + 1, 0);
  const dismissed = (userId: string) => pageFlag(`rockpool-deleted-${userId}-${id}`);
  const member = members.find(
    (it) => it.isDeleted && it.isRemovable && !dismissed(it.userId).isSet(),
  );
  if (member === undefined || chat !== undefined) return undefined;
  const hide = () => {
    dismissed(member.userId).set(true);
    update();
  };
  const name = shownName(member);
  const content = (
    <BannerContent
      icon={<UserX aria-hidden="true" />}
      text={t('deleted.note', { name })}
      hide={t('deleted.hide')}
      onHide={hide}
    >
      <Button onClick={() => openDialog(`member/${member.userId}`)}>
        {t('deleted.remove', { name })}
      </Button>
    </BannerContent>
  );
  return { topic: 'deletedMember', content };
}

/** The banner disappears once the pool has an up-to-date link for several people. */
export function useStaleLinkBanner(pool: PoolView): PoolBanner | undefined {
  const [, update] = useReducer((count: number) => count + 1, 0);
  const newest = pool.invites.findLast(({ usesLeft }) => usesLeft > 1);
  if (newest === undefined || !pool.staleInviteIds?.includes(newest.id)) return undefined;
  const dismissed = pageFlag(`rockpool-stale-invite-${newest.id}`);
  if (dismissed.isSet()) return undefined;
  const hide = () => {
    dismissed.set(true);
    update();
  };
  const content = (
    <BannerContent
      icon={<Link aria-hidden="true" />}
      text={t('stale.note')}
      hide={t('stale.hide')}
      onHide={hide}
    >
      <Button onClick={() => openDialog('invite')}>{t('stale.replace')}</Button>
    </BannerContent>
  );
  return { topic: 'staleLink', content };
}

/** Of members with the same name, all but the first to join are asked to change their name. */
export function useDuplicateNameBanner({ id, members, chat }: PoolView): PoolBanner | undefined {
  const [, update] = useReducer((count: number) => count + 1, 0);
  const me = members.find(({ isMe }) => isMe);
  if (me?.distinctName === undefined || chat !== undefined) return undefined;
  const dismissed = pageFlag(`rockpool-namesake-${id}`);
  const first = members.find(({ name }) => nameKey(name) === nameKey(me.name));
  if (first === me || dismissed.isSet()) return undefined;
  const hide = () => {
    dismissed.set(true);
    update();
  };
  const content = (
    <BannerContent
      icon={<Users aria-hidden="true" />}
      text={t('namesake.note', { name: me.distinctName })}
      hide={t('namesake.hide')}
      onHide={hide}
    >
      <Button onClick={() => openDialog(me.hasAlias ? 'alias' : 'profile')}>
        {t('namesake.change')}
      </Button>
    </BannerContent>
  );
  return { topic: 'namesake', content };
}

/**
 * Says after how many days the pool's messages are deleted. Owners chose that limit and need no banner, but other
 * members would find it only in the settings.
 */
export function useTimeLimitBanner({ id, role, rules }: PoolView): PoolBanner | undefined {
  const [, update] = useReducer((count: number) => count + 1, 0);
  const count = rules?.keptDays ?? 0;
  const dismissed = pageFlag(`rockpool-time-limit-${count}-${id}`);
  if (count === 0 || role === 'owner' || dismissed.isSet()) return undefined;
  const hide = () => {
    dismissed.set(true);
    update();
  };
  const content = (
    <BannerContent
      icon={<Timer aria-hidden="true" />}
      text={t('timeLimit.note', { count })}
      hide={t('timeLimit.hide')}
      onHide={hide}
    />
  );
  return { topic: 'timeLimit', content };
}

function BannerContent(props: {
  readonly icon: ReactNode;
  readonly text: string;
  readonly hide: string;
  readonly onHide: () => void;
  readonly children?: ReactNode;
}) {
  const hide = () => {
    props.onHide();
    focusPane('conversation');
  };
  return (
    <div className="mailbox-bar">
      {props.icon}
      <div>
        <p>{props.text}</p>
        {props.children}
      </div>
      <IconButton label={props.hide} icon={<X />} onClick={hide} />
    </div>
  );
}
