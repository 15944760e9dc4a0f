// The list of a shared folder's files, both in the desktop app's window and in a browser.

import { ArrowLeft, File, Folder } from 'lucide-react';
import { type ReactNode, useEffect, useRef } from 'react';
import { Button } from '../../ui/button.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { List, type Listed, Row } from './parts.tsx';
import { t } from './texts.ts';
import { facts, nameOf, parentOf, whenInWords } from './words.ts';

const WORDS_CHARACTERS_MAX = 200;

export interface Place {
  /** The directory that is shown. */
  readonly path: string;
  readonly words: string;
}

interface FileRow {
  readonly path: string;
  readonly kind: string;
  readonly size: number;
  readonly modifiedMs: number;
}

export function SearchField(props: { readonly words: string; onType(words: string): void }) {
  return (
    <div className="field">
      <input
        type="search"
        aria-label={t('search')}
        placeholder={t('search')}
        maxLength={WORDS_CHARACTERS_MAX}
        value={props.words}
        onChange={({ target }) => props.onType(target.value)}
      />
    </div>
  );
}

export function FileList<Item extends FileRow>(props: {
  readonly name: string;
  readonly place: Place;
  readonly listed: Listed<Item>;
  /** The text that is shown for an empty directory. */
  readonly empty: string;
  /** Returns a remark that is shown before the row's other facts. */
  noteOn(row: Item): string | false | undefined;
  onEnter(place: Place): void;
  onOpen(row: Item): void;
  /** The children are shown beside the directory's name. */
  readonly children?: ReactNode;
}) {
  const { path: directory, words } = props.place;
  const enter = (path: string) => props.onEnter({ path, words: '' });
  // The button that opened a directory disappears, so the focus moves to the directory's name.
  const heading = useRef<HTMLHeadingElement>(null);
  const before = useRef(directory);
  useEffect(() => {
    if (before.current !== directory) heading.current?.focus();
    before.current = directory;
  }, [directory]);
  return (
    <>
      <div className="synced-directory">
        {directory !== '' && (
          <Button
            variant="quiet"
            icon={<ArrowLeft aria-hidden="true" />}
            onClick={() => enter(parentOf(directory))}
          >
            {t('up')}
          </Button>
        )}
        <h3 ref={heading} tabIndex={-1}>
          <bdi>{[props.name, words ? '' : directory].filter(Boolean).join('/')}</bdi>
        </h3>
        {!words && props.children}
      </div>
      <List label={t('tab.files')} listed={props.listed} empty={words ? t('noMatch') : props.empty}>
        {(row) => {
          const { path, kind, size, modifiedMs } = row;
          return (
            <Row
              key={path}
              icon={kind === 'folder' ? <Folder aria-hidden="true" /> : <File aria-hidden="true" />}
              name={nameOf(path)}
              facts={facts(
                props.noteOn(row),
                kind === 'file' && facts(bytesInWords(size), whenInWords(modifiedMs)),
                words && parentOf(path),
              )}
              onOpen={() => (kind === 'folder' ? enter(path) : props.onOpen(row))}
            />
          );
        }}
      </List>
    </>
  );
}
