// Draws a pool from stored data with the CSS classes of the real panes, so that each text appears where the panes will
// put it. Only the message field, links and the back button work. Other controls are drawn as empty space, so that
// nobody tries to press them.

import type { Id } from '@rockpool/client-core';
import { ArrowLeft } from 'lucide-react';
import type { CSSProperties } from 'react';
import { type AlbumData, StoredAlbum } from '../features/files/albums/stored-album.tsx';
import { type PollData, StoredPoll } from '../features/polls/stored-poll.tsx';
import { EarlyField, type EarlyLabels } from '../shell/composer/early-field.tsx';
import type { Block } from '../shell/message/markdown.ts';
import { blocksOf, type ShownSpan } from '../shell/message/text-blocks.tsx';
import { Avatar } from '../ui/avatar.tsx';
import { IconButton } from '../ui/button.tsx';
import { WIDE_SCREEN } from '../ui/use-screen.ts';
import './stored-screen.css';

/** The snapshot holds texts that are already formatted and translated, because that work takes longer than drawing. */
export interface Screen {
  readonly userId: Id;
  readonly language: string;
  /** The `zoneKey` of the time zone in which the times were formatted. Screens stored by 0.5.0 lack this field. */
  readonly zone?: string;
  /** The date on which the screen was stored. Labels such as "Today" are valid only on that date. */
  readonly date: string;
  readonly name: string;
  readonly hue: number;
  readonly isPair: boolean;
  readonly labels: EarlyLabels & { readonly back: string };
  /** True if the person's devices share a draft for this pool. */
  readonly hasDraft?: boolean;
  /** The time of the person's newest text message, or 0 if there is none. Screens stored by 0.5.0 lack this field. */
  readonly lastSentMs?: number;
  /** True if the message list has further rows above `rows`. */
  readonly hasMore: boolean;
  readonly rows: readonly ScreenRow[];
}

export interface ScreenRow {
  readonly day?: string;
  readonly unread?: string;
  readonly change?: string;
  readonly message?: ScreenMessage;
}

export interface ScreenMessage {
  readonly mine: boolean;
  readonly startsGroup: boolean;
  readonly time: string;
  readonly blocks?: readonly Block<ShownSpan>[];
  readonly album?: AlbumData;
  readonly poll?: PollData;
  readonly author?: readonly [name: string, hue: number];
  readonly device?: string;
  readonly quote?: readonly [author: string, text: string];
  readonly edited?: string;
  /** Set if the message shows a delivery status. The value is the text below the message, and may be empty. */
  readonly mark?: string;
  readonly reactions?: readonly (readonly [emoji: string, count: number])[];
}

const EMPTY_LINE = '\u00a0';

export function StoredScreen(props: {
  readonly poolId: Id;
  readonly screen: Screen;
  readonly draft: string;
  readonly onBack: () => void;
}) {
  const { userId, name, hue, isPair, labels, rows, hasMore, date } = props.screen;
  const isWide = matchMedia(WIDE_SCREEN).matches;
  const isToday = date === new Date().toDateString();
  return (
    <div className="home" data-pane={isWide ? 'details' : 'conversation'}>
      <div className="pool-rail" />
      <main className="home-main conversation">
        <header className="conversation-head">
          <span className="conversation-back">
            <IconButton label={labels.back} icon={<ArrowLeft />} onClick={props.onBack} />
          </span>
          <div className="conversation-title">
            <Avatar {...{ name, hue }} square={!isPair} />
            <div>
              <h1 dir="auto">{name}</h1>
              <p className="soft small">{EMPTY_LINE}</p>
            </div>
          </div>
        </header>
        <div className="entry-list-frame">
          <div className="entry-list">
            <ol className="entry-list-space" data-more={hasMore}>
              {[...rows.entries()].map(([key, { day, unread, change, message }]) => (
                <li key={key} className="entry-list-item">
                  {day && <p className="entry-day">{isToday ? day : EMPTY_LINE}</p>}
                  {unread && <p className="entry-unread">{unread}</p>}
                  {change && <p className="entry-joined soft small">{change}</p>}
                  {message && <Message {...{ message, isPair }} />}
                </li>
              ))}
            </ol>
          </div>
        </div>
        <div className="composer">
          <EarlyField
            {...{ userId, labels }}
            target={props.poolId}
            draft={props.draft || undefined}
          />
        </div>
      </main>
      {isWide && <div className="details" />}
    </div>
  );
}

function Message(props: { readonly message: ScreenMessage; readonly isPair: boolean }) {
  const { mine, startsGroup, device, quote, reactions, edited, mark, time, blocks } = props.message;
  const { album, poll } = props.message;
  const author = props.isPair ? undefined : props.message.author;
  const stamp = (
    <span className="entry-stamp">
      {edited && <span>{edited}</span>}
      <span>{time}</span>
      {mark !== undefined && <span className="entry-delivery" />}
    </span>
  );
  return (
    <article className="entry" data-mine={mine} data-group={startsGroup}>
      {!mine && !props.isPair && (
        <span className="entry-margin">
          {author && <Avatar name={author[0]} hue={author[1]} />}
        </span>
      )}
      <div className="entry-content">
        <div className="entry-bubble">
          {(author || device) && (
            <p className="entry-author small">
              {author && (
                <strong style={{ '--hue': author[1] } as CSSProperties}>{author[0]}</strong>
              )}
              {device && (
                <span className="entry-device soft">
                  <svg aria-hidden="true" />
                  <bdi>{device}</bdi>
                </span>
              )}
            </p>
          )}
          {quote && (
            <span className="entry-quote small">
              <svg aria-hidden="true" />
              <span className="quoted-line">
                <span>
                  <bdi className="entry-quote-author">{quote[0]}</bdi>:
                </span>{' '}
                <bdi>{quote[1]}</bdi>
              </span>
            </span>
          )}
          {album && <StoredAlbum album={album} />}
          {poll && <StoredPoll poll={poll} />}
          {blocks ? (
            <div className="entry-text">
              {blocksOf(blocks)}
              {stamp}
            </div>
          ) : (
            stamp
          )}
        </div>
        {reactions && (
          <p className="entry-reactions small">
            {reactions.map(([emoji, count]) => (
              <button key={emoji} type="button" disabled>
                <span>
                  <span className="entry-emoji">{emoji}</span> {count}
                </span>
              </button>
            ))}
          </p>
        )}
        {mark && <p className="entry-delivery-words soft small">{mark}</p>}
      </div>
    </article>
  );
}
