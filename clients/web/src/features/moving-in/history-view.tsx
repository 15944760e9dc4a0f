// Shows an imported chat. Only one page of messages is rendered at a time, so a long chat does not slow the browser.

import { type ActionResult, type FileEntry, foldText, type Id } from '@rockpool/client-core';
import {
  type ImportedHistory,
  type ImportedMessage,
  readHistory,
} from '@rockpool/client-core/moving-in';
import {
  type CSSProperties,
  type SyntheticEvent,
  useDeferredValue,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react';
import { logged } from '../../platform/log.ts';
import { type AppServices, useServices } from '../../platform/services.ts';
import { MessageText } from '../../shell/message/message-text.tsx';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { pageError } from '../../ui/own-error.ts';
import { dateInWords, timeInWords } from '../../ui/words.ts';
import { Attachment, type Folders, useFolders } from './attachment.tsx';
import { asMarkdown, clockTimeMs } from './imported-words.ts';
import { handedOver } from './search-link.tsx';
import { t } from './texts.ts';
import './history-view.css';

const PAGE_MESSAGES = 100;
/** The list of members for rendering texts is empty, because an imported chat's people are not the pool's members. */
const NO_MEMBERS = [] as const;

interface Props {
  readonly poolId: Id;
  readonly entry: FileEntry;
}

async function open(
  rockpool: AppServices['rockpool'],
  poolId: Id,
  entryId: Id,
): Promise<ActionResult<ImportedHistory>> {
  const file = await rockpool.openFile(poolId, entryId, { isEarly: true });
  if (!file.ok) return file;
  const read = await readHistory(file.value)
    .then((history) => ({ history }))
    .catch(logged('An imported chat was not read.'));
  if (read?.history !== undefined) return { ok: true, value: read.history };
  return {
    ok: false,
    error: read === undefined ? pageError(t, 'notHere') : pageError(t, 'unreadable'),
  };
}

export function HistoryView(props: Props) {
  const { rockpool } = useServices();
  const { poolId, entry } = props;
  const [opened, setOpened] = useState<ActionResult<ImportedHistory>>();
  useEffect(() => {
    if (opened === undefined) void open(rockpool, poolId, entry.id).then(setOpened);
  }, [rockpool, poolId, entry.id, opened]);
  if (opened === undefined) return <p role="status">{t('opening')}</p>;
  if (opened.ok) return <Opened {...props} history={opened.value} />;
  return (
    <>
      <Failure error={opened.error} />
      <div className="dialog-actions">
        <Button onClick={() => setOpened(undefined)}>{t('tryAgain')}</Button>
      </div>
    </>
  );
}

function Opened({ history, ...props }: Props & { readonly history: ImportedHistory }) {
  const { messages } = history;
  const folders = useFolders(props.poolId, props.entry, history.folders);
  const [typed, setTyped] = useState(handedOver.words);
  useEffect(() => {
    handedOver.words = '';
  }, []);
  const words = foldText(useDeferredValue(typed).trim());
  const isSearch = words !== '';
  const [shownAt, setShownAt] = useState<number>();
  const folded = useRef<readonly string[]>(undefined);
  const rows = useMemo(() => {
    const all = [...messages.keys()];
    if (words === '') return all;
    folded.current ??= messages.map((it) => foldText([it.author, it.text, it.file].join(' ')));
    const wanted = words.split(/\s+/);
    return all.filter((at) => wanted.every((word) => folded.current?.[at]?.includes(word)));
  }, [messages, words]);
  // With these bounds, the date picker opens at the chat's dates, and not at today.
  const days = useMemo(() => {
    const all = messages.map(({ time }) => time.slice(0, 10)).sort();
    return { min: all[0], max: all.at(-1) };
  }, [messages]);
  const show = (at: number) => {
    setTyped('');
    setShownAt(at);
  };
  const showDay = (day: string) => {
    // Lines without an author are skipped, because the first line may carry the date of the export.
    const at = messages.findIndex(({ time, author }) => author !== undefined && time >= day);
    if (day !== '') show(at < 0 ? messages.length - 1 : at);
  };
  return (
    <>
      <p className="soft small">
        {t('about', { name: props.entry.author.distinctName ?? props.entry.author.name })}
      </p>
      <div className="imported-tools">
        <TextField
          label={t('search')}
          type="search"
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <TextField
          label={t('day')}
          type="date"
          {...days}
          onChange={({ target }) => showDay(target.value)}
        />
      </div>
      <Page
        key={isSearch ? `words ${words}` : shownAt}
        {...{ messages, rows, folders }}
        {...(isSearch ? { onShow: show } : { shownAt })}
      />
      <div className="imported-foot">
        <p role="status" className="soft small">
          {t(isSearch ? 'found' : 'count', { count: rows.length })}
        </p>
      </div>
    </>
  );
}

function Page(props: {
  readonly messages: readonly ImportedMessage[];
  /** The indexes of the messages that can be paged through. */
  readonly rows: readonly number[];
  readonly folders: Folders;
  /** The index of the message to show. If it is omitted, the newest messages are shown. */
  readonly shownAt?: number | undefined;
  /** Jumps to a message in the whole chat. Set only if the rows are search results. */
  readonly onShow?: (at: number) => void;
}) {
  const { messages, rows, folders, shownAt, onShow } = props;
  const [middle, setMiddle] = useState(shownAt ?? rows.length - 1);
  const from = Math.max(0, Math.min(middle - PAGE_MESSAGES / 2, rows.length - PAGE_MESSAGES));
  const page = rows.slice(from, from + PAGE_MESSAGES);
  const isAtEnd = middle === rows.length - 1;
  const frame = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const row = frame.current?.querySelector(`[data-row="${middle}"]`);
    if (!(row instanceof HTMLElement) || frame.current === null) return;
    const { scrollHeight, clientHeight } = frame.current;
    frame.current.scrollTo(0, isAtEnd ? scrollHeight : row.offsetTop - clientHeight / 3);
  }, [middle, isAtEnd]);
  const turnTo = (row: number) => {
    setMiddle(row);
    frame.current?.focus({ preventScroll: true });
  };
  return (
    <section
      ref={frame}
      className="imported"
      aria-label={t('messages')}
      tabIndex={page.length > 0 ? 0 : -1}
      onPlayCapture={pauseOthers}
    >
      {from > 0 && <Button onClick={() => turnTo(from)}>{t('earlier')}</Button>}
      <ol>
        {page.map((at, index) => {
          const message = messages[at];
          if (message === undefined) return null;
          const before = messages[page[index - 1] ?? -1];
          const isNewDay = before?.time.slice(0, 10) !== message.time.slice(0, 10);
          const isContinued = !isNewDay && !onShow && before?.author === message.author;
          return (
            <li key={at} data-row={from + index} aria-current={at === shownAt || undefined}>
              {isNewDay && <h3>{dateInWords(Date.parse(message.time), 'dayAndYear')}</h3>}
              <Row {...{ message, folders, isContinued }} onShow={onShow && (() => onShow(at))} />
            </li>
          );
        })}
      </ol>
      {from + page.length < rows.length && (
        <Button onClick={() => turnTo(from + page.length - 1)}>{t('later')}</Button>
      )}
    </section>
  );
}

function pauseOthers({ currentTarget, target }: SyntheticEvent): void {
  for (const player of currentTarget.querySelectorAll<HTMLMediaElement>('audio, video'))
    if (player !== target) player.pause();
}

function hueOf(name: string): number {
  return [...name].reduce((hue, letter) => (hue * 31 + (letter.codePointAt(0) ?? 0)) % 360, 0);
}

function Row(props: {
  readonly message: ImportedMessage;
  readonly folders: Folders;
  /** True if the previous message has the same author and day. */
  readonly isContinued: boolean;
  readonly onShow: (() => void) | undefined;
}) {
  const { time, author, text, file, folder = 0, lacksFile, isEdited } = props.message;
  return (
    <div className={author === undefined ? 'imported-notice soft small' : 'imported-message'}>
      {author !== undefined && !props.isContinued && (
        <b dir="auto" style={{ '--hue': hueOf(author) } as CSSProperties}>
          {author}
        </b>
      )}
      {file !== undefined && <Attachment name={file} folder={folder} folders={props.folders} />}
      {lacksFile !== undefined && <p className="soft small">{t('lacks', { name: lacksFile })}</p>}
      {text !== '' && (
        <div className="entry-text" dir="auto">
          <MessageText text={asMarkdown(text)} members={NO_MEMBERS} mentions={undefined} />
        </div>
      )}
      {author !== undefined && (
        <time className="soft small" dateTime={time}>
          {isEdited && `${t('edited')} · `}
          {timeInWords(clockTimeMs(time))}
        </time>
      )}
      {props.onShow && (
        <Button variant="quiet" onClick={props.onShow}>
          {t('show')}
        </Button>
      )}
    </div>
  );
}
