// A message in a list outside the conversation, as a link to its place in the conversation.

import type { FileEntry, PoolView, TextEntry } from '@rockpool/client-core';
import { Paperclip } from 'lucide-react';
import { useMemo } from 'react';
import { hashOf } from '../../platform/place/place.ts';
import { openEntry } from '../../platform/place/use-place.ts';
import { setFoundWords } from '../../shell/conversation/found-words.ts';
import { withoutMarkup } from '../../shell/message/markdown.ts';
import { PlainMessage } from '../../shell/message/plain-message.tsx';
import { textWords } from '../../shell/traits.ts';
import { Avatar } from '../../ui/avatar.tsx';
import { ErrorBoundary } from '../../ui/error-boundary.tsx';
import { fileName } from '../../ui/file-name.ts';
import { PersonName } from '../../ui/person-name.tsx';
import { dateInWords } from '../../ui/words.ts';
import { excerpt } from './excerpt.ts';
import { t } from './texts.ts';
import './message-link.css';

interface LinkProps {
  readonly pool: PoolView;
  readonly entry: TextEntry | FileEntry;
  /** A text that is shown after the author's name. */
  readonly note?: string | undefined;
  /** The words to highlight in the message's text. */
  readonly words?: string | undefined;
  readonly onOpen?: () => void;
}

export function MessageLink(props: LinkProps) {
  return (
    <ErrorBoundary subject={props.entry} fallback={<PlainMessage entry={props.entry} />}>
      <Link {...props} />
    </ErrorBoundary>
  );
}

function textOf(entry: TextEntry | FileEntry): string {
  if (entry.kind === 'file') return fileName(entry);
  return textWords(entry.shortText ?? entry.text) ?? withoutMarkup(entry.text);
}

function Link(props: LinkProps) {
  const { pool, entry, note, words = '' } = props;
  const { author, timeMs, whisperTo } = entry;
  const parts = useMemo(() => excerpt(textOf(entry), words), [entry, words]);
  const picture = pool.members.find(({ userId }) => userId === author.userId)?.picture;
  const isThisYear = new Date(timeMs).getFullYear() === new Date().getFullYear();
  return (
    <a
      className="message-link"
      href={hashOf({ poolId: pool.id, entryId: entry.id })}
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        props.onOpen?.();
        setFoundWords(entry.id, words);
        openEntry(pool.id, entry.id);
      }}
    >
      <Avatar name={author.name} hue={author.hue} picture={picture} />
      <span className="message-link-head small">
        <strong>
          <PersonName person={author} />
        </strong>{' '}
        {note && <bdi className="soft">{note}</bdi>}{' '}
        {whisperTo !== undefined && <span className="soft">{t('whisper')}</span>}{' '}
        <time className="soft" dateTime={new Date(timeMs).toISOString()}>
          {dateInWords(timeMs, isThisYear ? 'shortDayAndTime' : 'dayAndYear')}
        </time>
      </span>{' '}
      <span className="message-link-text" dir="auto">
        {entry.kind === 'file' && <Paperclip role="img" aria-label={t('file')} />}
        {parts.map(({ start, text, isFound }) =>
          isFound ? <mark key={start}>{text}</mark> : text,
        )}
      </span>
    </a>
  );
}
