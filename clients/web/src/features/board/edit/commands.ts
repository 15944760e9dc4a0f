// What buttons and keys do to the selection, and the steps of typing a text and adding an image.

import { logged } from '../../../platform/log.ts';
import { areaOf, showing } from '../model/camera.ts';
import { frameOf, middleOf, moved, storedBox } from '../model/geometry.ts';
import { newId, type Point, type Shape, type Style } from '../model/shape.ts';
import { smallImage } from '../paint/images.ts';
import { LINE_PIXELS, textScaleOf } from '../paint/outline.ts';
import { measureText } from '../paint/painter.ts';
import { t } from '../texts.ts';
import { describe } from './describe.ts';
import { draftOf, type Editor, NO_DRAFT, type Tool } from './editor.ts';

/** The scale of a text, indexed by the size that the person has chosen. */
const TEXT_SCALES = [0.8, 1.2, 1.8];
const COPY_OFFSET_PIXELS = 16;

export function chooseTool(editor: Editor, tool: Tool): void {
  editor.set({ tool, ...(tool !== 'select' && { selection: new Set() }) });
}

export function step(editor: Editor, way: 'undo' | 'redo'): void {
  editor.say(t(editor.step(way) ? `said.${way}` : 'said.nothing'));
}

export function eraseSelection(editor: Editor): void {
  const { selected } = editor;
  if (!editor.commit(new Map(selected.map(({ id }) => [id, undefined])))) return;
  editor.select([]);
  editor.say(t('said.erased', { count: selected.length }));
}

export function duplicate(editor: Editor): void {
  const offset = COPY_OFFSET_PIXELS / editor.state.camera.zoom;
  const copies = editor.selected.map((shape, at) => {
    return { ...moved(shape, offset, offset), id: newId(), layer: editor.layer(at) };
  });
  if (!editor.commit(draftOf(copies))) return;
  editor.select(copies);
  editor.say(t('said.duplicated', { count: copies.length }));
}

export function bringToFront(editor: Editor): void {
  const raised = editor.selected.map((shape, at) => ({ ...shape, layer: editor.layer(at) }));
  if (editor.commit(draftOf(raised))) editor.say(t('said.front'));
}

/** Sets one part of the style, for new shapes and for the selected ones. */
export function setStyle(editor: Editor, part: 0 | 1 | 2, value: number): void {
  const restyled = (style: Style) => style.with(part, value) as unknown as Style;
  const shapes = editor.selected.map((shape) => {
    const next = { ...shape, style: restyled(shape.style) };
    const { body } = shape;
    return part === 1 && body.kind === 'text'
      ? withText(next, body.text, TEXT_SCALES[value])
      : next;
  });
  editor.set({ style: restyled(editor.state.style) });
  editor.commit(draftOf(shapes));
}

/** Selects a shape, brings it on the screen, and says what it is. */
export function goToShape(editor: Editor, shape: Shape): void {
  const { sorted } = editor.model;
  const pointer = middleOf(shape.box);
  editor.select([shape]);
  editor.set({ camera: showing(editor.state.camera, pointer) });
  editor.move({ pointer });
  const place = { number: sorted.indexOf(shape) + 1, count: sorted.length };
  editor.say(t('said.shape', { shape: describe(shape), ...place }));
}

export function saySelection(editor: Editor): void {
  const { selected } = editor;
  const [only] = selected;
  const count = selected.length;
  editor.say(only && count === 1 ? describe(only) : t('said.selected', { count }));
}

function withText(shape: Shape, text: string, scale = 1): Shape {
  const [width, height] = measureText(text);
  const box = storedBox([shape.box[0], shape.box[1], width * scale, height * scale]);
  return { ...shape, body: { kind: 'text', text }, box };
}

/** Opens the text field: for a text that is there, or for a new one at a point. */
export function beginTyping(editor: Editor, at: Shape | Point): void {
  const { style, mayWrite } = editor.state;
  if (!mayWrite || ('id' in at && at.body.kind !== 'text')) return;
  const scale = TEXT_SCALES[style[1]] ?? 1;
  const height = LINE_PIXELS * scale;
  const typing: Shape =
    'id' in at
      ? at
      : {
          ...{ id: newId(), body: { kind: 'text', text: '' }, style, layer: editor.layer() },
          box: storedBox([at[0], at[1] - height / 2, 0, height]),
        };
  editor.set({ typing, selection: new Set() });
  editor.move({ draft: draftOf([typing]) });
}

export function type(editor: Editor, text: string): void {
  const before = editor.state.typing;
  if (before?.body.kind !== 'text') return;
  const typing = withText(before, text, textScaleOf(before, before.body.text));
  editor.set({ typing });
  editor.move({ draft: draftOf([typing]) });
}

/** Closes the text field. A blank text is erased. */
export function endTyping(editor: Editor): void {
  const { typing } = editor.state;
  if (typing?.body.kind !== 'text') return;
  const isBlank = typing.body.text.trim() === '';
  editor.set({ typing: undefined });
  editor.move({ draft: NO_DRAFT });
  editor.commit(new Map([[typing.id, isBlank ? undefined : typing]]));
  if (isBlank) return;
  editor.select([typing]);
  saySelection(editor);
}

/** Puts the image in the middle of the screen, scaled to take at most half of the screen. */
export async function addImage(editor: Editor, file: Blob): Promise<void> {
  const small = await smallImage(file).catch(logged('An image for the board was not made.'));
  if (small === undefined) return editor.set({ problem: 'image' });
  const area = areaOf(editor.state.camera);
  const scale = Math.min(1, area[2] / 2 / small.width, area[3] / 2 / small.height);
  const [[x, y], width, height] = [middleOf(area), small.width * scale, small.height * scale];
  const image = newId();
  const shape: Shape = {
    ...{ id: newId(), style: editor.state.style, layer: editor.layer() },
    body: { kind: 'image', image, pieces: small.pieces.length },
    box: storedBox([x - width / 2, y - height / 2, width, height]),
  };
  const pieces = new Map(small.pieces.map((piece, at) => [at + image, piece]));
  if (!editor.commit(draftOf([shape]), pieces)) return;
  editor.select([shape]);
  saySelection(editor);
}

/** The frame around the selection, as it is dragged. */
export function selectionFrame(editor: Editor) {
  const { draft } = editor.motion;
  const ids = [...editor.state.selection];
  const shapes = ids.flatMap((id) => draft.get(id) ?? editor.model.shape(id) ?? []);
  return { shapes, frame: frameOf(shapes) };
}
