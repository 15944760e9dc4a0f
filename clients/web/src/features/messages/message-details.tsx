// The dialog with a message's details: its author, delivery, readers, versions and reactions.

import type { Id } from '@rockpool/client-core';
import type { ReactNode } from 'react';
import english from '../../../messages/en/message-details.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { hashOf } from '../../platform/place/place.ts';
import { useView } from '../../platform/services.ts';
import { unfinishedAlbums } from '../../shell/composer/outbox.ts';
import { rowFacts, slowestPart } from '../../shell/conversation/row-facts.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { deviceOf, namesInWords, notSeenBy } from '../../shell/message/people-in-words.ts';
import type { Message } from '../../shell/rights.ts';
import { renderSlot, useSlots } from '../../shell/slots.ts';
import { DEVICE_KINDS } from '../../ui/device-words.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { useObservable } from '../../ui/observable.ts';
import { PersonName } from '../../ui/person-name.tsx';
import { dateInWords, timeInWords } from '../../ui/words.ts';
import './message-details.css';

const t = texts('message-details', english);

export function MessageDetails(props: { readonly entry: Message; readonly onClose: () => void }) {
  const { entry } = props;
  const { members, poolId } = useMessageContext();
  const { messageDetails } = useSlots();
  const { reactions = [], moreReactions = 0, seenBy = [], importance } = entry;
  const versions = entry.kind === 'text' ? (entry.versions ?? []) : [];
  const supporters = importance?.userIds ?? [];
  const device = deviceOf(entry, members);
  const kind = device && DEVICE_KINDS[device.kind].name;
  const names = (ids: readonly Id[]) => namesInWords(ids, members, ids.length);
  const notSeen = (entry.mine || importance) && !entry.whisperTo ? notSeenBy(entry, members) : [];
  return (
    <Dialog title={t('details.title')} onClose={props.onClose}>
      <dl className="message-facts">
        <Fact name={t('details.author')}>
          <PersonName person={entry.author} showsId />
        </Fact>
        <Fact name={t('details.time')}>
          <a href={hashOf({ poolId, entryId: entry.id })} onClick={props.onClose}>
            {momentInWords(entry.timeMs)}
          </a>
        </Fact>
        <Fact name={t('details.device')}>
          {device?.name !== undefined && (
            <>
              <bdi>{device.name}</bdi> ·{' '}
            </>
          )}
          {kind ?? t('details.formerDevice')}
        </Fact>
        <DeliveryFacts entry={entry} />
        {supporters.length > 0 && <Fact name={t('details.markedBy')}>{names(supporters)}</Fact>}
        {seenBy.length > 0 && <Fact name={t('details.seenBy')}>{names(seenBy)}</Fact>}
        {notSeen.length > 0 && <Fact name={t('details.notSeenBy')}>{names(notSeen)}</Fact>}
      </dl>
      {notSeen.length > 0 && <p className="soft small">{t('details.seenHint')}</p>}
      {renderSlot(messageDetails, { entry })}
      {versions.length > 0 && (
        <section className="message-versions">
          <h3>{t('details.versions')}</h3>
          <ol aria-label={t('details.versions')}>
            {versions.map(({ text, timeMs }) => (
              <li key={`${timeMs} ${text}`}>
                <p className="soft small">{momentInWords(timeMs)}</p>
                <p className="entry-text">
                  <bdi>{text}</bdi>
                </p>
              </li>
            ))}
          </ol>
        </section>
      )}
      {reactions.length > 0 && (
        <section>
          <h3>{t('reactions')}</h3>
          <dl className="message-facts">
            {reactions.map(({ emoji, userIds }) => (
              <Fact key={emoji} name={emoji}>
                {names(userIds)}
              </Fact>
            ))}
          </dl>
          {moreReactions > 0 && (
            <p className="soft small">{t('moreReactions', { count: moreReactions })}</p>
          )}
        </section>
      )}
    </Dialog>
  );
}

/** Shows where the message is stored and, for this person's own message, what its delivery status means. */
function DeliveryFacts({ entry }: { readonly entry: Message }) {
  const { poolId } = useMessageContext();
  const { me, pools, ownPool } = useView();
  const unfinished = useObservable(unfinishedAlbums);
  const pool = [ownPool, ...pools].find((it) => it?.id === poolId);
  if (pool === undefined) return null;
  const { namesOf } = rowFacts(pool, pool === ownPool ? me?.devices : undefined);
  const status = slowestPart(entry, pool, unfinished)?.status;
  const { reached = [], awaited = [], copies = entry.heldByOthers } = status ?? {};
  return (
    <>
      {status && (
        <Fact name={t('details.state')}>
          {t(
            `details.state.${status.isUnpushed && status.state !== 'here' ? 'unpushed' : status.state}`,
          )}
        </Fact>
      )}
      {reached.length > 0 && (
        <Fact name={t('details.reached')}>{namesOf(reached, reached.length)}</Fact>
      )}
      {awaited.length > 0 && (
        <Fact name={t(status?.isUploaded ? 'details.leftFor' : 'details.awaited')}>
          {namesOf(awaited, awaited.length)}
        </Fact>
      )}
      <Fact name={t('details.delivery')}>{t('details.copies', { count: copies })}</Fact>
    </>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ReactNode }) {
  return (
    <>
      <dt className="soft">{name}</dt>
      <dd>{children}</dd>
    </>
  );
}

function momentInWords(timeMs: number): string {
  return t('details.moment', { day: dateInWords(timeMs, 'dayAndYear'), time: timeInWords(timeMs) });
}
