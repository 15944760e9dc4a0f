import type { MemberView, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { ArrowLeft, PanelRight, Search, UserPlus } from 'lucide-react';
import { useMemo } from 'react';
import { isPresent } from '../../features/always-on/always-on-words.ts';
import { Audience } from '../../features/files/voice/voice-button.tsx';
import { ReportsBar } from '../../features/moderation/reports-bar.tsx';
import { UnconfirmedBar } from '../../features/moderation/unconfirmed-bar.tsx';
import { MarkedBar } from '../../features/pins/marked-bar.tsx';
import { InviteDialog } from '../../features/pools/invites/invite-dialog.tsx';
import { useMadeInvite } from '../../features/pools/invites/use-made-invite.ts';
import { t as searchTexts } from '../../features/search/texts.ts';
import { openDialog, useDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useMediaQuery } from '../../ui/use-screen.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { listInWords } from '../../ui/words.ts';
import { Composer } from '../composer/composer.tsx';
import type { Draft } from '../composer/draft.ts';
import { DropTarget } from '../composer/drop-target.tsx';
import type { Outbox } from '../composer/outbox.ts';
import { AlarmBanner } from './alarm-banner.tsx';
import { EmptyConversation, EntriesMissing, HistoryMissing } from './empty-conversation.tsx';
import { EmptyOwnPool } from './empty-own-pool.tsx';
import { EntryList } from './entry-list.tsx';
import { lacksHistory } from './lacks-history.ts';
import { PoolLiveBars, PoolLiveMenu } from './pool-live.tsx';
import { rowFacts } from './row-facts.ts';
import { t } from './texts.ts';
import { UnheardNote } from './unheard-note.tsx';
import './conversation.css';

/** Here the header and the message field have room for a few words only. */
const NARROW_PHONE = '(max-width: 480px) and (pointer: coarse)';

export function Conversation(props: {
  readonly pool: PoolView;
  readonly draft: Draft;
  readonly outbox: Outbox;
  /** The person is at this page, and the conversation is not covered. */
  readonly isSeen: boolean;
  readonly detailsOpen: boolean;
  readonly onBack: () => void;
  readonly onDetails: () => void;
}) {
  const { pool, draft } = props;
  const { me, ownPool, server } = useView();
  const knowsPresence = server.status === 'online';
  const isOwn = pool.id === ownPool?.id;
  const ownDevices = isOwn ? me?.devices : undefined;
  const facts = useMemo(() => rowFacts(pool, ownDevices), [pool, ownDevices]);
  const announced = useSettled(facts.delivery, facts.delivery);
  const isNarrow = useMediaQuery(NARROW_PHONE);
  const placeholder = isNarrow ? t('message') : t('messagePlaceholder', { pool: pool.name });
  const mayInvite = pool.role === 'owner' && !isOwn;
  const inviting = useDialog('invite', mayInvite);
  const [invite, setInvite] = useMadeInvite(pool.id, inviting.isOpen);
  const isEmpty = pool.members.length === 1 && pool.entries.length === 0;
  const isWritten = pool.entries.some(({ kind }) => kind === 'text' || kind === 'file');
  const awaitsHistory = lacksHistory(pool) || me?.firstSync?.poolIds.includes(pool.id) === true;
  return (
    <section className="conversation" aria-label={poolName(pool)}>
      <header className="conversation-head">
        <span className="conversation-back">
          <IconButton label={t('allPools')} icon={<ArrowLeft />} onClick={props.onBack} />
        </span>
        <PoolAvatar pool={pool} isOwn={isOwn} />
        <div className="conversation-title">
          <h1>{poolName(pool)}</h1>
          <p className="soft small">
            {ownDevices
              ? devicesSummary(ownDevices, knowsPresence)
              : onlineSummary(pool.members, { isShort: isNarrow, knowsPresence })}
          </p>
        </div>
        <IconButton
          label={searchTexts('inPool')}
          icon={<Search />}
          onClick={() => openDialog('search')}
        />
        <PoolLiveMenu pool={pool} />
        {mayInvite && (
          <Button icon={<UserPlus aria-hidden="true" />} onClick={inviting.open}>
            {t('invite')}
          </Button>
        )}
        <IconButton
          label={isOwn ? t('devicesAndFiles') : t('membersAndFiles')}
          icon={<PanelRight />}
          aria-expanded={props.detailsOpen}
          onClick={props.onDetails}
        />
      </header>
      {pool.alarm !== undefined && <AlarmBanner alarm={pool.alarm} />}
      <ReportsBar pool={pool} />
      <UnconfirmedBar pool={pool} />
      <PoolLiveBars pool={pool} />
      <MarkedBar pool={pool} />
      <EntriesMissing count={pool.missing} />
      {isOwn && !isWritten && !pool.hasOlder ? (
        <EmptyOwnPool pool={pool} />
      ) : isEmpty || (awaitsHistory && !isWritten) ? (
        <EmptyConversation pool={pool} awaitsHistory={awaitsHistory} onInvite={inviting.open} />
      ) : (
        <>
          {awaitsHistory && me?.firstSync === undefined && <HistoryMissing />}
          <EntryList pool={pool} factsOf={facts.of} draft={draft} isSeen={props.isSeen} />
        </>
      )}
      <p className="visually-hidden" aria-live="polite">
        {announced}
      </p>
      {!awaitsHistory && <UnheardNote pool={pool} />}
      <Audience value={`${me?.deviceId}/${pool.id}/${draft.whisperTo}`}>
        <Composer
          pool={pool}
          placeholder={isOwn ? t('notePlaceholder') : placeholder}
          draft={draft}
          outbox={props.outbox}
        />
      </Audience>
      <DropTarget pool={pool} whisperTo={draft.whisperTo} onDrop={draft.attach} />
      {inviting.isOpen && (
        <InviteDialog pool={pool} made={invite} onMade={setInvite} onClose={inviting.close} />
      )}
    </section>
  );
}

const NAMED_MAX = 2;

/** "Mia and Ben online · 4 members" */
function onlineSummary(
  members: readonly MemberView[],
  { isShort, knowsPresence }: { readonly isShort: boolean; readonly knowsPresence: boolean },
): string {
  const count = members.length;
  const online = members.filter((member) => member.online && !member.isMe);
  const others = online.filter(isPresent);
  if (online.length === 0 && !knowsPresence) return t('presenceUnknown', { count });
  if (online.length === 0) return isShort ? t('short.nobodyOnline') : t('nobodyOnline', { count });
  if (others.length === 0) return t('onlyAlwaysOnOnline', { count });
  const names = others.slice(0, NAMED_MAX).map(({ name }) => name);
  if (others.length > NAMED_MAX) names.push(t('morePeople', { count: others.length - NAMED_MAX }));
  if (isShort) return t('short.peopleOnline', { names: listInWords(names) });
  return t('peopleOnline', { names: listInWords(names), count });
}

/** "2 of 3 devices online" */
function devicesSummary(devices: readonly OwnDeviceView[], knowsPresence: boolean): string {
  const all = devices.filter(({ isTemporary }) => !isTemporary);
  if (all.length <= 1) return t('noOtherDevice');
  if (!knowsPresence) return t('presenceUnknown.own', { count: all.length });
  return t('devicesOnline', {
    online: all.filter(({ online }) => online).length,
    count: all.length,
  });
}
