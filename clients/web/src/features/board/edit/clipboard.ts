// Copies, cuts and pastes shapes. The copied shapes stay in this page's memory, and the system's clipboard gets only
// their texts and a random token. A paste compares the token to detect whether something else was copied since.

import { frameOf, middleOf } from '../model/geometry.ts';
import { newId, type Patch, type Shape, TEXT_LENGTH_MAX } from '../model/shape.ts';
import { t } from '../texts.ts';
import { addCopies, addImages, beginTyping, endTyping, eraseSelection, type } from './commands.ts';
import { describe } from './describe.ts';
import type { Editor } from './editor.ts';

const TOKEN_MIME_TYPE = 'application/x-rockpool-shapes';

type Transfer = Pick<DataTransfer, 'getData' | 'setData'> & { readonly files: Iterable<Blob> };

let copied: { mark: string; shapes: readonly Shape[]; pieces: Patch } | undefined;

/** Returns false if nothing is selected. */
export function copy(editor: Editor, data: Transfer, isCut: boolean): boolean {
  const shapes = editor.selected;
  if (shapes.length === 0) return false;
  const keys = shapes.flatMap(({ body }) =>
    body.kind === 'image' ? Array.from({ length: body.pieces }, (_, at) => at + body.image) : [],
  );
  const pieces = new Map(keys.map((key) => [key, editor.model.get(key)]));
  copied = { mark: newId(), shapes, pieces };
  const words = shapes.map((it) => (it.body.kind === 'text' ? it.body.text : describe(it)));
  data.setData('text/plain', words.join('\n'));
  data.setData(TOKEN_MIME_TYPE, copied.mark);
  if (isCut) eraseSelection(editor);
  else editor.say(t('said.copied', { count: shapes.length }));
  return true;
}

/** Adds pasted or dropped content to the board. Shapes and texts are placed at the pointer. */
export function paste(editor: Editor, data: Transfer): void {
  endTyping(editor);
  const { x, y } = editor.state.camera;
  const point = editor.motion.pointer ?? [x, y];
  const [files, mark] = [[...data.files], data.getData(TOKEN_MIME_TYPE)];
  if (files.length > 0) void addImages(editor, files);
  else if (mark === '') {
    beginTyping(editor, point);
    type(editor, data.getData('text/plain').replaceAll('\r', '').slice(0, TEXT_LENGTH_MAX));
    endTyping(editor);
  } else if (mark === copied?.mark) {
    const [fromX, fromY] = middleOf(frameOf(copied.shapes) ?? [0, 0, 0, 0]);
    // The data of images is stored again, because the original records may expire before the pasted copy does.
    const pieces = new Map([...copied.pieces].filter(([, piece]) => piece !== undefined));
    addCopies(editor, copied.shapes, [point[0] - fromX, point[1] - fromY], pieces);
  } else editor.set({ problem: 'elsewhere' });
}
