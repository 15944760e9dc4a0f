import { type Entry, isUnread, type PoolView } from '@rockpool/client-core';
import { isPresent } from '../../features/always-on/always-on-words.ts';
import { t } from '../../features/pools/texts.ts';
import { directionOfLine } from '../../platform/language/isolated.ts';
import { rich } from '../../platform/language/rich.ts';
import { distinctName } from '../../ui/distinct-name.ts';
import { fileName } from '../../ui/file-name.ts';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useLasting } from '../../ui/use-lasting.ts';
import { shortTimeInWords } from '../../ui/words.ts';
import { changeInWords } from '../conversation/change-in-words.ts';
import { withoutMarks } from '../message/markdown.ts';

const DRAFT_CHARACTERS_MAX = 200;

/** A pool in the list, with its name, newest entry or draft, and time. */
export function PoolItem(props: {
  readonly pool: PoolView;
  readonly isOwn: boolean;
  readonly draft: string;
  readonly active: boolean;
  readonly onOpen: () => void;
}) {
  const { pool, isOwn } = props;
  const draft = props.draft.trim().slice(0, DRAFT_CHARACTERS_MAX);
  // Ignore name changes, which appear in every pool and need no attention.
  const newest = pool.entries.findLast(
    ({ kind, author }) => kind !== 'renamed' && pool.ignored[author.userId]?.how !== 'blocked',
  );
  const unread = useLasting(pool.unread, props.active);
  // A message that has come late is not the last one.
  const previewed = unread > 0 ? pool.entries.findLast(({ id }) => isUnread(pool, id)) : undefined;
  const live = pool.callers ? 'call' : pool.broadcasts && 'live';
  const mark = live ?? (draft === '' ? undefined : 'draft');
  const online = pool.members.some((member) => !member.isMe && isPresent(member));
  const line = live ? '' : draft || entryInWords(previewed ?? newest, pool, isOwn);
  return (
    <button
      type="button"
      className="pool-rail-item"
      aria-current={props.active ? 'page' : undefined}
      onClick={props.onOpen}
    >
      <PoolAvatar pool={pool} isOwn={isOwn} online={online} />
      <span className="pool-rail-words">
        <span className="pool-rail-line">
          <span className="pool-rail-name">{poolName(pool)}</span>
          {newest !== undefined && (
            <span className="pool-rail-time soft small">
              {shortTimeInWords(newest.timeMs, Date.now())}
            </span>
          )}
        </span>
        <span className="pool-rail-line soft small">
          <span className="pool-rail-newest" dir={mark ? 'auto' : directionOfLine(line)}>
            {mark && <span className="pool-rail-draft">{t(mark)} </span>}
            {line}
          </span>
          {unread > 0 && (
            <span className="pool-rail-unread">
              {rich(t, 'unread', {
                count: unread,
                spoken: (text) => <span className="visually-hidden">{text}</span>,
              })}
            </span>
          )}
        </span>
      </span>
    </button>
  );
}

function entryInWords(entry: Entry | undefined, pool: PoolView, isOwn: boolean): string {
  if (entry === undefined) return isOwn ? t('notes') : t('noMessages');
  if (entry.kind !== 'text' && entry.kind !== 'file') return changeInWords(entry);
  const content = entry.kind === 'file' ? fileName(entry) : withoutMarks(entry.text);
  if (entry.whisperTo) {
    const name = distinctName(entry.mine ? entry.whisperTo : entry.author, pool.members);
    return t(entry.mine ? 'newestOwnWhisper' : 'newestWhisper', { name, content });
  }
  return isOwn
    ? content
    : t(entry.mine ? 'newestOwn' : 'newest', { name: entry.author.name, content });
}
