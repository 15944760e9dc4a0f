// The searchable list of a received folder's contents.

import { useVirtualizer } from '@tanstack/react-virtual';
import { Download, Folder } from 'lucide-react';
import { useMemo, useRef, useState } from 'react';
import english from '../../../../messages/en/folders.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { IconButton } from '../../../ui/button.tsx';
import { TextField } from '../../../ui/field.tsx';
import { bytesInWords } from '../../../ui/words.ts';
import type { ReceivedMember } from './received-folder.ts';

const t = texts('folders', english);

const ROW_PX = 48;
/** A list with fewer rows than this gets no search field. */
const FILTER_ROWS_MIN = 8;
/** Longer lists keep the sender's order, because sorting them would block the page. */
const SORTED_ROWS_MAX = 50_000;

/** Lists a folder's files and its empty subfolders. Only the rows in view are rendered. */
export function MemberList(props: {
  readonly members: readonly ReceivedMember[];
  readonly onSave: (member: ReceivedMember) => void;
}) {
  const [words, setWords] = useState('');
  const all = useMemo(() => sorted(withoutFilledFolders(props.members)), [props.members]);
  const rows = useMemo(() => {
    const wanted = words.trim().toLowerCase().normalize();
    return all.filter(({ shownPath }) => shownPath.toLowerCase().normalize().includes(wanted));
  }, [all, words]);
  const frame = useRef<HTMLDivElement>(null);
  const list = useVirtualizer({
    count: rows.length,
    getScrollElement: () => frame.current,
    estimateSize: () => ROW_PX,
    overscan: 8,
  });
  return (
    <>
      {all.length >= FILTER_ROWS_MIN && (
        <TextField
          label={t('filter')}
          type="search"
          value={words}
          onChange={({ target }) => setWords(target.value)}
        />
      )}
      {rows.length === 0 && <p role="status">{t(all.length === 0 ? 'empty' : 'noMatch')}</p>}
      <div ref={frame} className="folder-members">
        <ul aria-label={t('files')} style={{ height: list.getTotalSize() }}>
          {list.getVirtualItems().map(({ index, start }) => {
            const member = rows[index];
            return (
              member && (
                <li
                  key={member.offset}
                  ref={list.measureElement}
                  data-index={index}
                  aria-posinset={index + 1}
                  aria-setsize={rows.length}
                  style={{ translate: `0 ${start}px` }}
                >
                  <Member member={member} onSave={props.onSave} />
                </li>
              )
            );
          })}
        </ul>
      </div>
    </>
  );
}

function Member(props: {
  readonly member: ReceivedMember;
  readonly onSave: (member: ReceivedMember) => void;
}) {
  const { shownPath, kind, size, isRenamed, names } = props.member;
  const nameAt = shownPath.lastIndexOf('/') + 1;
  return (
    <>
      <div>
        <p>
          <bdi>
            <span className="soft">{shownPath.slice(0, nameAt)}</span>
            {shownPath.slice(nameAt)}
          </bdi>
        </p>
        <p className="soft small">
          {kind === 'folder' ? t('emptyFolder') : bytesInWords(size)}
          {isRenamed && ` · ${t('savedAs', { path: names.join('/') })}`}
        </p>
      </div>
      {kind === 'folder' ? (
        <Folder aria-hidden="true" />
      ) : (
        <IconButton
          label={t('saveOne', { path: shownPath })}
          icon={<Download />}
          onClick={() => props.onSave(props.member)}
        />
      )}
    </>
  );
}

function withoutFilledFolders(members: readonly ReceivedMember[]): readonly ReceivedMember[] {
  const filled = new Set(members.map(({ names }) => names.slice(0, -1).join('/')));
  return members.filter(({ kind, names }) => kind !== 'folder' || !filled.has(names.join('/')));
}

function sorted(rows: readonly ReceivedMember[]): readonly ReceivedMember[] {
  if (rows.length > SORTED_ROWS_MAX) return rows;
  const { compare } = new Intl.Collator(undefined, { numeric: true });
  return rows.toSorted((a, b) => compare(a.shownPath, b.shownPath));
}
