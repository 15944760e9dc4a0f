// The commands that buttons and keys apply to the selection, and the steps of typing a text and adding an image.

import { logged } from '../../../platform/log.ts';
import { areaOf, pannedToShow } from '../model/camera.ts';
import { frameOf, middleOf, moved, storedBox } from '../model/geometry.ts';
import {
  newId,
  type Patch,
  type Point,
  type Shape,
  type Style,
  shapeEvenIfErased,
} from '../model/shape.ts';
import { type SmallImage, smallImage } from '../paint/images.ts';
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

export function restore(editor: Editor, shapes: readonly Shape[]): void {
  if (!editor.commit(draftOf(shapes))) return;
  editor.select(shapes);
  editor.set({
    camera: pannedToShow(editor.state.camera, middleOf(frameOf(shapes) ?? [0, 0, 0, 0])),
  });
  editor.say(t('said.restored', { count: shapes.length }));
}

export function duplicate(editor: Editor): void {
  const offset = COPY_OFFSET_PIXELS / editor.state.camera.zoom;
  addCopies(editor, editor.selected, [offset, offset]);
}

/** `pieces` has the data of any copied images that this board lacks. */
export function addCopies(
  editor: Editor,
  shapes: readonly Shape[],
  by: Point,
  pieces?: Patch,
): void {
  const copies = shapes.map((shape, at) => {
    return { ...moved(shape, ...by), id: newId(), layer: editor.layer(at) };
  });
  if (!editor.commit(draftOf(copies), pieces)) return;
  editor.select(copies);
  editor.say(t('said.duplicated', { count: copies.length }));
}

export function bringToFront(editor: Editor): void {
  const raised = editor.selected.map((shape, at) => ({ ...shape, layer: editor.layer(at) }));
  if (editor.commit(draftOf(raised))) editor.say(t('said.front'));
}

/** Sets the colour (`part` 0), the size (1) or the fill (2), for the selected shapes and for new shapes. */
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

/** Selects a shape, scrolls it into view, and announces it to screen readers. */
export function goToShape(editor: Editor, shape: Shape): void {
  const { sorted } = editor.model;
  const pointer = middleOf(shape.box);
  editor.select([shape]);
  editor.set({ camera: pannedToShow(editor.state.camera, pointer) });
  editor.move({ pointer });
  const place = { number: sorted.indexOf(shape) + 1, count: sorted.length };
  editor.say(t('said.shape', { shape: describe(shape), ...place }));
}

export function announceSelection(editor: Editor): void {
  const { selected } = editor;
  const [only] = selected;
  const count = selected.length;
  editor.say(only && count === 1 ? describe(only) : t('said.selected', { count }));
}

const textOf = ({ body }: Shape) => (body.kind === 'text' ? body.text : '');

function withText(shape: Shape, text: string, scale = 1): Shape {
  const [width, height] = measureText(text);
  const box = storedBox([shape.box[0], shape.box[1], width * scale, height * scale]);
  return { ...shape, body: { kind: 'text', text }, box };
}

/** Opens the text field for an existing text shape, or for a new text at a point. */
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
  editor.set({ typing, textBefore: textOf(typing), selection: new Set() });
  editor.move({ draft: draftOf([typing]) });
}

export function type(editor: Editor, text: string): void {
  const before = editor.state.typing;
  if (before?.body.kind !== 'text') return;
  const typing = withText(before, text, textScaleOf(before, before.body.text));
  editor.set({ typing });
  editor.move({ draft: draftOf([typing]) });
}

/**
 * Closes the text field, and stores the text if it has changed. If somebody else has moved or restyled the shape
 * meanwhile, that change is preserved. A blank text is erased.
 */
export function endTyping(editor: Editor): void {
  const { typing, textBefore } = editor.state;
  if (typing === undefined) return;
  const { id } = typing;
  const text = textOf(typing);
  editor.set({ typing: undefined });
  editor.move({ draft: NO_DRAFT });
  if (text !== textBefore) {
    const stored = shapeEvenIfErased(id, editor.model.get);
    const typed = stored ? withText(stored, text, textScaleOf(stored, textOf(stored))) : typing;
    editor.commit(new Map([[id, text.trim() === '' ? undefined : typed]]));
  }
  const shape = editor.model.shape(id);
  if (shape === undefined) return;
  editor.select([shape]);
  announceSelection(editor);
}

/**
 * Puts the images in the middle of the screen, each slightly offset from the previous one. Shows an error if a file is
 * not a usable image.
 */
export async function addImages(editor: Editor, files: readonly Blob[]): Promise<void> {
  let isRefused = false;
  for (const [at, file] of files.entries()) {
    const small = await smallImage(file).catch(logged('An image for the board was not made.'));
    if (small === undefined) isRefused = true;
    else addImage(editor, small, (2 * at * COPY_OFFSET_PIXELS) / editor.state.camera.zoom);
  }
  if (isRefused) editor.set({ problem: 'image' });
}

/** The image is scaled to at most half of the screen's width and height. */
function addImage(editor: Editor, small: SmallImage, offset: number): void {
  const area = areaOf(editor.state.camera);
  const scale = Math.min(1, area[2] / 2 / small.width, area[3] / 2 / small.height);
  const [[x, y], width, height] = [middleOf(area), small.width * scale, small.height * scale];
  const image = newId();
  const shape: Shape = {
    ...{ id: newId(), style: editor.state.style, layer: editor.layer() },
    body: { kind: 'image', image, pieces: small.pieces.length },
    box: storedBox([x - width / 2 + offset, y - height / 2 + offset, width, height]),
  };
  const pieces = new Map(small.pieces.map((piece, at) => [at + image, piece]));
  if (!editor.commit(draftOf([shape]), pieces)) return;
  editor.select([shape]);
  announceSelection(editor);
}

/** Returns the selected shapes and the frame around them, including any drag in progress. */
export function selectionFrame(editor: Editor) {
  const { draft } = editor.motion;
  const ids = [...editor.state.selection];
  const shapes = ids.flatMap((id) => draft.get(id) ?? editor.model.shape(id) ?? []);
  return { shapes, frame: frameOf(shapes) };
}
