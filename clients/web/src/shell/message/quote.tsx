// Renders the quote above a reply, and builds short summaries of messages.

import type { FileEntry, Quote } from '@rockpool/client-core';
import { Reply } from 'lucide-react';
import type { MouseEvent } from 'react';
import { hashOf } from '../../platform/place/place.ts';
import { goTo } from '../../platform/place/use-place.ts';
import { shownName } from '../../ui/distinct-name.ts';
import { fileName } from '../../ui/file-name.ts';
import { isVoice, previewKind } from '../pictures/preview-kind.ts';
import type { Message } from '../rights.ts';
import { renderSlot, useSlots } from '../slots.ts';
import { messageTraits, textWords } from '../traits.ts';
import { isAlbum } from './albums.ts';
import { withoutMarkup } from './markdown.ts';
import { useMessageContext } from './message-context.ts';
import { t } from './texts.ts';

/** A quote is cut to this length, which is more than one line can show. */
const BEGINNING_CHARACTERS = 200;

export function beginningOf(entry: Message): string {
  const { words } = messageTraits(entry);
  if (words !== undefined) return words;
  if (entry.kind === 'text') return withoutMarkup(entry.text).slice(0, BEGINNING_CHARACTERS);
  if (isVoice(entry)) return t('voiceMessage');
  return isAlbum(entry) ? picturesInWords(entry.files) : fileName(entry);
}

/** Returns text such as "20 photos". */
export function picturesInWords(files: readonly FileEntry[]): string {
  const videos = files.filter((file) => previewKind(file) === 'video').length;
  const words = {
    photos: t('pictures.photos', { count: files.length - videos }),
    videos: t('pictures.videos', { count: videos }),
  };
  if (videos === 0) return words.photos;
  return videos === files.length ? words.videos : t('pictures.mixed', words);
}

/** Shows the message that a reply answers, as a link to that message. */
export function QuoteLine(props: { readonly quote: Quote; readonly isTabStop: boolean }) {
  const { entryId, author, kind, text = '' } = props.quote;
  const { poolId, ignored } = useMessageContext();
  const { quoteParts } = useSlots();
  const isBlocked = ignored[author?.userId ?? '']?.how === 'blocked';
  const icon = <Reply role="img" aria-label={t('quote.label')} />;
  if (entryId === undefined || author === undefined || kind === 'retracted') {
    return (
      <p className="entry-quote small">
        {icon}
        <i>{kind === 'retracted' ? t('quote.retracted') : t('quote.missing')}</i>
      </p>
    );
  }
  const jump = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    // The navigation is done here, because the browser would do nothing if the URL already points to that message.
    event.preventDefault();
    goTo({ poolId, entryId });
  };
  return (
    <a
      className="entry-quote small"
      href={hashOf({ poolId, entryId })}
      tabIndex={props.isTabStop ? 0 : -1}
      onClick={jump}
    >
      {icon}
      {kind === 'file' && !isBlocked && renderSlot(quoteParts, { entryId })}
      {isBlocked ? (
        <i>{t('quote.blocked')}</i>
      ) : (
        <span className="quoted-line">
          <span>
            <bdi className="entry-quote-author">{shownName(author)}</bdi>:
          </span>{' '}
          <bdi>{kind === 'text' ? (textWords(text) ?? withoutMarkup(text)) : text}</bdi>
        </span>
      )}
    </a>
  );
}
