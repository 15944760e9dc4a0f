// Creates and connects a board's model, editor, inputs and painting for as long as the board is on the screen.

import type { PoolView } from '@rockpool/client-core';
import { useEffect, useRef, useState } from 'react';
import { pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { useServices } from '../../platform/services.ts';
import { mayWrite } from '../../shell/rights.ts';
import { BoardConnection, PREVIEW_KEYS_MAX } from './board-connection.ts';
import { endTyping } from './edit/commands.ts';
import { Editor } from './edit/editor.ts';
import { SavedTyping } from './edit/kept-typing.ts';
import { KeyboardInput } from './edit/keyboard-input.ts';
import { PointerInput } from './edit/pointer-input.ts';
import { BoardModel } from './model/board-model.ts';
import { type Patch, patchOf } from './model/shape.ts';
import { Stage } from './stage.ts';

/** The calling component must have the pool's id as its React key. */
export function useBoard(pool: PoolView) {
  const { rockpool } = useServices();
  const root = useRef<HTMLDivElement>(null);
  const surface = useRef<HTMLDivElement>(null);
  const stage = useRef<Stage>(undefined);
  const [{ editor, connection, typed }] = useState(() => {
    const model = new BoardModel();
    const made = new BoardConnection(rockpool, pool.id, model);
    const kept = new SavedTyping(pageStorage(), rockpool.view().me?.userId ?? '', pool.id);
    const store = async (patch: Patch) => (await made.store(patch)) && kept.onStored(patch);
    return {
      connection: made,
      typed: kept,
      editor: new Editor(model, (patch) => void store(patch)),
    };
  });
  const mayDraw = mayWrite(pool);
  const isOwner = pool.role === 'owner';
  useEffect(() => {
    connection.isOwner = isOwner;
    editor.set({ mayWrite: mayDraw, isOwner });
  }, [editor, connection, mayDraw, isOwner]);

  useEffect(() => {
    if (root.current === null || surface.current === null) return;
    const ending = new AbortController();
    const { signal } = ending;
    stage.current = new Stage(editor, connection, surface.current, signal);
    const keys = new KeyboardInput(editor, surface.current, root.current, signal);
    new PointerInput(editor, surface.current, keys, signal);
    const ends = [
      shareActivity(editor, connection),
      typed.follow(editor),
      arrangeOnceRead(editor, connection, typed),
    ];
    void connection.open();
    surface.current.focus();
    return () => {
      endTyping(editor);
      ending.abort();
      for (const end of ends) end();
      connection.close();
    };
  }, [editor, connection, typed]);

  return { editor, connection, root, surface, stage };
}

function shareActivity(editor: Editor, connection: BoardConnection): () => void {
  let shown = editor.motion;
  return editor.subscribe(() => {
    const { motion } = editor;
    if (motion.pointer === shown.pointer && motion.draft === shown.draft) return;
    shown = motion;
    const hasPreview = motion.draft.size > 0 && motion.draft.size <= PREVIEW_KEYS_MAX;
    connection.show(() => ({
      pointer: motion.pointer,
      patch: hasPreview ? patchOf(motion.draft, editor.model.shape) : undefined,
    }));
  });
}

/**
 * Once the board has been read, zooms to show all shapes, unless the person has already moved the camera or begun to
 * draw. Also reopens an unfinished text.
 */
function arrangeOnceRead(
  editor: Editor,
  connection: BoardConnection,
  typed: SavedTyping,
): () => void {
  const end = connection.subscribe(() => {
    if (!connection.state.isRead) return;
    end();
    const { x, y, zoom } = editor.state.camera;
    const isUntouched = !editor.history.canUndo && editor.motion.draft.size === 0;
    if (x === 0 && y === 0 && zoom === 1 && isUntouched) editor.showAll();
    typed.restore(editor);
  });
  return end;
}
