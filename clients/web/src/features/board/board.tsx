// A pool's whiteboard: the canvas, and the toolbars and panels above it.

import type { PoolView } from '@rockpool/client-core';
import { type ClipboardEvent, type DragEvent, useId, useState, useSyncExternalStore } from 'react';
import { isSilenced } from '../../shell/rights.ts';
import { Failure } from '../../ui/failure.tsx';
import { bytesInWords } from '../../ui/words.ts';
import type { BoardConnection } from './board-connection.ts';
import { BoardMenu } from './controls/board-menu.tsx';
import { ErasedList, KeyList, type PanelName, ShapeList } from './controls/panels.tsx';
import { Pointers } from './controls/pointers.tsx';
import { StylePanel, TextField } from './controls/style-panel.tsx';
import { SelectionBar, Toolbar, ZoomBar } from './controls/toolbars.tsx';
import { copy, paste } from './edit/clipboard.ts';
import { type Editor, SHAPES_MAX } from './edit/editor.ts';
import { IMAGE_FILE_BYTES_MAX } from './paint/images.ts';
import { t } from './texts.ts';
import { useBoard } from './use-board.ts';
import './board.css';

export function Board({ pool }: { readonly pool: PoolView }) {
  const { editor, connection, root, surface, stage } = useBoard(pool);
  const state = useSyncExternalStore(editor.subscribe, () => editor.state);
  const [panel, setPanel] = useState<PanelName>();
  const [countId, hintId] = [useId(), useId()];
  const { selected } = editor;
  const toSurface = () => surface.current?.focus();
  const closePanel = () => {
    setPanel(undefined);
    toSurface();
  };
  return (
    <div ref={root} className="board" {...transferHandlers(editor)}>
      {state.mayWrite && <Toolbar editor={editor} />}
      <div
        ref={surface}
        className="board-surface"
        role="application"
        aria-label={t('surface')}
        aria-describedby={`${countId} ${hintId}`}
        data-tool={editor.tool}
        data-first
      >
        <canvas />
        <canvas />
        <canvas />
        <Pointers editor={editor} connection={connection} members={pool.members} />
      </div>
      {state.typing && <TextField editor={editor} shape={state.typing} onEnd={toSurface} />}
      {state.mayWrite && (
        <div className="board-options">
          <StylePanel editor={editor} selected={selected} />
          {selected.length > 0 && (
            <SelectionBar editor={editor} selected={selected} onErased={toSurface} />
          )}
        </div>
      )}
      <ZoomBar editor={editor} />
      <div className="board-head">
        <p id={countId} className="soft small">
          {t('count', { count: editor.model.count })}
        </p>
        <BoardMenu editor={editor} stage={stage} onPanel={setPanel} />
      </div>
      {panel === 'shapes' && <ShapeList editor={editor} onClose={closePanel} />}
      {panel === 'erased' && <ErasedList editor={editor} onClose={closePanel} />}
      {panel === 'keys' && <KeyList onClose={closePanel} />}
      <BoardNotices pool={pool} editor={editor} connection={connection} />
      <p id={hintId} hidden>
        {t('hint')}
      </p>
      <p className="visually-hidden" aria-live="polite">
        {state.said}
      </p>
    </div>
  );
}

/** Handles the clipboard, and dropped images and texts. The events must not reach the conversation behind the board. */
function transferHandlers(editor: Editor) {
  const add = (event: ClipboardEvent | DragEvent, data: DataTransfer) => {
    event.stopPropagation();
    if (editor.state.typing !== undefined && data.files.length === 0) return;
    event.preventDefault();
    paste(editor, data);
  };
  const take = (event: ClipboardEvent) => {
    if (copy(editor, event.clipboardData, event.type === 'cut')) event.preventDefault();
  };
  const allow = (event: DragEvent) => {
    event.stopPropagation();
    event.preventDefault();
  };
  return {
    onCopy: take,
    onCut: take,
    onPaste: (event: ClipboardEvent) => add(event, event.clipboardData),
    onDrop: (event: DragEvent) => add(event, event.dataTransfer),
    onDragEnter: allow,
    onDragOver: allow,
  };
}

function BoardNotices({
  pool,
  editor,
  connection,
}: {
  readonly pool: PoolView;
  readonly editor: Editor;
  readonly connection: BoardConnection;
}) {
  const { isRead, isCut, hasUnreadable, error } = useSyncExternalStore(
    connection.subscribe,
    () => connection.state,
  );
  const { problem, mayWrite } = editor.state;
  const limits = { count: SHAPES_MAX, size: bytesInWords(IMAGE_FILE_BYTES_MAX) };
  const shown = problem && {
    message: t(`${problem}.message`, limits),
    remedy: t(`${problem}.remedy`, limits),
  };
  const isEmpty = editor.model.count === 0 && editor.state.typing === undefined;
  const notes = [
    !isRead && error === undefined && t('reading'),
    isCut && t('cut'),
    hasUnreadable && t('unreadable'),
    !mayWrite && t(isSilenced(pool) ? 'silenced' : 'readOnly'),
    isRead && mayWrite && isEmpty && t('empty'),
  ];
  return (
    <div className="board-notes">
      <p role="status">{notes.filter(Boolean).join(' ')}</p>
      {shown && <Failure error={shown} />}
      {error && <Failure error={error} />}
    </div>
  );
}
