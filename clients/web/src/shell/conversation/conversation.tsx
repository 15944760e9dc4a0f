// The conversation pane of a pool: its header, banners, entry list and composer.

import type { Alarm, MemberView, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { ArrowLeft, Info, OctagonAlert, RefreshCw, UserPlus } from 'lucide-react';
import { type ReactNode, useMemo } from 'react';
import { fromEngine } from '../../platform/language/language.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { lacksEarlyMessages, lacksHistory } from '../../ui/lacks-history.ts';
import { useObservable } from '../../ui/observable.ts';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { isPresent } from '../../ui/presence.ts';
import { useMediaQuery } from '../../ui/use-screen.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { listInWords } from '../../ui/words.ts';
import { Banner } from '../banners/banner.tsx';
import { Composer } from '../composer/composer.tsx';
import type { Draft } from '../composer/draft.ts';
import { DropTarget } from '../composer/drop-target.tsx';
import { type Outbox, unfinishedAlbums } from '../composer/outbox.ts';
import { renderSlot, useSlots } from '../slots.ts';
import { poolTraits } from '../traits.ts';
import { EmptyConversation, EmptyOwnPool } from './empty-conversation.tsx';
import { EntryList } from './entry-list.tsx';
import { usesMailbox } from './only-here.ts';
import { BannerOfPool } from './pool-banner.tsx';
import { rowFacts } from './row-facts.ts';
import { t } from './texts.ts';
import './conversation.css';
import './alarm-banner.css';

/** At this width, the subtitle is shortened. So is the message field's placeholder beside a touch screen's buttons. */
const NARROW = '(max-width: 480px)';
const NARROW_PHONE = `${NARROW} and (pointer: coarse)`;

export function Conversation(props: {
  readonly pool: PoolView;
  readonly draft: Draft;
  readonly outbox: Outbox;
  /** True if the person is looking at this page and the conversation is not covered. */
  readonly isSeen: boolean;
  readonly bars: ReactNode;
  readonly detailsOpen: boolean;
  readonly onBack: () => void;
  readonly onDetails: () => void;
}) {
  const { pool, draft } = props;
  const { me, ownPool } = useView();
  const isOwn = pool.id === ownPool?.id;
  const ownDevices = isOwn ? me?.devices : undefined;
  const unfinished = useObservable(unfinishedAlbums);
  const facts = useMemo(
    () => rowFacts(pool, ownDevices, unfinished),
    [pool, ownDevices, unfinished],
  );
  const announced = useSettled(facts.newestStatus, facts.newestStatus);
  const isNarrow = useMediaQuery(NARROW_PHONE);
  const placeholder =
    isNarrow || pool.hasInventedName
      ? t('message')
      : t('messagePlaceholder', { pool: poolName(pool) });
  const { pair, mayLackEarlier } = poolTraits(pool);
  const mayInvite = pool.role === 'owner' && !isOwn && pair === undefined;
  const { poolButtons, poolBars } = useSlots();
  const invite = () => openDialog('invite');
  const isEmpty = (pair || pool.members.length === 1) && pool.entries.length === 0;
  const isWritten = pool.entries.some(({ kind }) => kind === 'text' || kind === 'file');
  const awaitsHistory =
    lacksHistory(pool) ||
    (mayLackEarlier === true && lacksEarlyMessages(pool, me)) ||
    me?.firstSync?.poolIds.includes(pool.id) === true;
  const detailsLabel = isOwn ? t('devicesAndFiles') : t('membersAndFiles');
  return (
    <section className="conversation" aria-label={poolName(pool)} data-pool={pool.id}>
      <header className="conversation-head">
        <span className="conversation-back">
          <IconButton label={t('allPools')} icon={<ArrowLeft />} onClick={props.onBack} />
        </span>
        <div className="conversation-title">
          <PoolAvatar pool={pool} isOwn={isOwn} />
          <div>
            <h1 dir="auto">{poolName(pool)}</h1>
            <Subtitle pool={pool} />
          </div>
          <button
            type="button"
            aria-label={detailsLabel}
            title={detailsLabel}
            aria-expanded={props.detailsOpen}
            onClick={props.onDetails}
          />
        </div>
        {renderSlot(poolButtons, { pool })}
        {mayInvite && (
          <Button
            className="conversation-invite"
            icon={<UserPlus aria-hidden="true" />}
            onClick={invite}
          >
            {t('invite')}
          </Button>
        )}
      </header>
      {pool.alarm !== undefined && (
        <Banner topic="alarm">
          <AlarmBanner alarm={pool.alarm} />
        </Banner>
      )}
      {renderSlot(poolBars, { pool })}
      {props.bars}
      <BannerOfPool {...{ pool, awaitsHistory }} outbox={props.outbox} hasMessages={isWritten} />
      {pool.isAsleep ? (
        <div className="entry-list-frame" aria-busy="true" />
      ) : isOwn && !isWritten && !pool.hasOlder ? (
        <EmptyOwnPool pool={pool} />
      ) : isEmpty || (awaitsHistory && !isWritten) ? (
        <EmptyConversation pool={pool} awaitsHistory={awaitsHistory} onInvite={invite} />
      ) : (
        <EntryList pool={pool} factsOf={facts.of} draft={draft} isSeen={props.isSeen} />
      )}
      <p className="visually-hidden" aria-live="polite">
        {announced}
      </p>
      <Composer
        pool={pool}
        placeholder={isOwn ? t('notePlaceholder') : placeholder}
        draft={draft}
        outbox={props.outbox}
      />
      <DropTarget
        pool={pool}
        whisperTo={draft.whisperTo}
        onDrop={(dropped) => draft.to(draft.whisperTo).attach(dropped)}
      />
    </section>
  );
}

function Subtitle({ pool }: { readonly pool: PoolView }) {
  const { me, ownPool, server } = useView();
  const knowsPresence = server.status === 'online';
  const ownDevices = pool.id === ownPool?.id ? me?.devices : undefined;
  const isShort = useMediaQuery(NARROW);
  const { pair, awaits } = poolTraits(pool);
  const hasMailbox = usesMailbox(pool);
  const summary = ownDevices
    ? devicesSummary(ownDevices, knowsPresence)
    : (pair?.summary(pool) ?? onlineSummary(pool.members, { isShort, knowsPresence, hasMailbox }));
  const isUpdating = awaits === 'fetching' || (hasMailbox && server.status === 'connecting');
  // "No connection" is not shown while another device is connected, because connected devices keep working without
  // servers.
  const isCutOff =
    server.status === 'offline' &&
    !pool.members.some(({ devices }) =>
      devices.some((it) => !it.isThis && ['direct', 'relayed'].includes(it.path)),
    );
  return (
    <p className="soft small">
      <span aria-live="polite">{isCutOff && t('noConnection')}</span>
      {!isCutOff && (isUpdating ? t('updating') : summary)}
    </p>
  );
}

const NAMED_MAX = 2;

/** Returns a text such as "Mia and Ben online · 4 members". */
function onlineSummary(
  members: readonly MemberView[],
  {
    isShort,
    knowsPresence,
    hasMailbox,
  }: Record<'isShort' | 'knowsPresence' | 'hasMailbox', boolean>,
): string {
  const count = members.length;
  const online = members.filter((member) => member.online && !member.isMe);
  const others = online.filter(isPresent);
  // "Nobody online" is not shown if the pool has the mailbox, which delivers messages anyway.
  if (others.length === 0 && hasMailbox) return t('presenceUnknown', { count });
  if (online.length === 0 && !knowsPresence) return t('presenceUnknown', { count });
  if (online.length === 0) return isShort ? t('short.nobodyOnline') : t('nobodyOnline', { count });
  if (others.length === 0) return t('onlyAlwaysOnOnline', { count });
  const names = others.slice(0, NAMED_MAX).map(shownName);
  if (others.length > NAMED_MAX) names.push(t('morePeople', { count: others.length - NAMED_MAX }));
  if (isShort) return t('short.peopleOnline', { names: listInWords(names) });
  return t('peopleOnline', { names: listInWords(names), count });
}

/** Returns a text such as "2 of 3 devices online". */
function devicesSummary(devices: readonly OwnDeviceView[], knowsPresence: boolean): string {
  const all = devices.filter(({ isTemporary }) => !isTemporary);
  if (all.length <= 1) return t('noOtherDevice');
  if (!knowsPresence) return t('presenceUnknown.own', { count: all.length });
  return t('devicesOnline', {
    online: all.filter(({ online }) => online).length,
    count: all.length,
  });
}

const ICONS = { notice: Info, check: RefreshCw, stop: OctagonAlert } as const;

/** A security warning about the signed logs of this pool's membership or its members' accounts. */
export function AlarmBanner({ alarm }: { readonly alarm: Alarm }) {
  const Icon = ICONS[alarm.level];
  return (
    <p className={`alarm alarm-${alarm.level}`} role={alarm.level === 'stop' ? 'alert' : 'status'}>
      <Icon aria-hidden="true" />
      <span>
        {alarm.level === 'stop' && <strong>{t('paused')} </strong>}
        {fromEngine(alarm, 'message')}
      </span>
    </p>
  );
}
