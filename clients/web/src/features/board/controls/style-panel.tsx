// The board's style controls, and the field in which a text shape is typed.

import { PaintBucket } from 'lucide-react';
import { type KeyboardEvent, useState } from 'react';
import { IconButton } from '../../../ui/button.tsx';
import { ONE_PANE, useMediaQuery } from '../../../ui/use-screen.ts';
import { endTyping, setStyle, type } from '../edit/commands.ts';
import type { Editor } from '../edit/editor.ts';
import { toScreen } from '../model/camera.ts';
import { COLORS, type Shape, SIZES, TEXT_LENGTH_MAX } from '../model/shape.ts';
import { FONT_FAMILY, FONT_PIXELS, LINE_PIXELS, PALETTES, textScaleOf } from '../paint/outline.ts';
import { measureText } from '../paint/painter.ts';
import { t } from '../texts.ts';

function usePalette(): readonly string[] {
  return PALETTES[useMediaQuery('(prefers-color-scheme: dark)') ? 'dark' : 'light'];
}

/**
 * Sets the colour, size and filling of the selected shapes, or of the next shapes drawn. On a phone the panel is folded
 * into one button.
 */
export function StylePanel(props: {
  readonly editor: Editor;
  readonly selected: readonly Shape[];
}) {
  const { editor, selected } = props;
  const palette = usePalette();
  const isFolding = useMediaQuery(`${ONE_PANE}, (max-height: 480px)`);
  const [isOpen, setOpen] = useState(false);
  const kinds = new Set<string>(
    selected.length > 0 ? selected.map(({ body }) => body.kind) : [editor.tool],
  );
  for (const unstyled of ['select', 'hand', 'eraser', 'image']) kinds.delete(unstyled);
  if (kinds.size === 0) return null;
  const [color, size, fill] = selected[0]?.style ?? editor.state.style;
  const swatch = (at: number) => <span className="board-swatch" style={{ color: palette[at] }} />;
  return (
    <>
      {isFolding && (
        <div className="board-bar">
          <IconButton
            label={t('style')}
            icon={swatch(color)}
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          />
        </div>
      )}
      {(isOpen || !isFolding) && (
        <fieldset className="board-bar board-style" aria-label={t('style')}>
          {COLORS.map((name, at) => (
            <IconButton
              key={name}
              label={t(`color.${name}`)}
              icon={swatch(at)}
              aria-pressed={at === color}
              onClick={() => setStyle(editor, 0, at)}
            />
          ))}
          {SIZES.map((name, at) => (
            <IconButton
              key={name}
              label={t(`size.${name}`)}
              icon={<span className="board-size" data-size={name} />}
              aria-pressed={at === size}
              onClick={() => setStyle(editor, 1, at)}
            />
          ))}
          {(kinds.has('rectangle') || kinds.has('ellipse')) && (
            <IconButton
              label={t('fill')}
              icon={<PaintBucket />}
              aria-pressed={fill === 1}
              onClick={() => setStyle(editor, 2, 1 - fill)}
            />
          )}
        </fieldset>
      )}
    </>
  );
}

function focusEnd(field: HTMLTextAreaElement | null): void {
  field?.focus({ preventScroll: true });
  field?.setSelectionRange(field.value.length, field.value.length);
}

/**
 * The field lies where the text will be painted. It keeps its font size and is scaled with a transform, because Safari
 * zooms the page when a field with a small font gets the focus.
 */
export function TextField(props: {
  readonly editor: Editor;
  readonly shape: Shape;
  readonly onEnd: () => void;
}) {
  const { editor, shape } = props;
  const palette = usePalette();
  const { camera } = editor.state;
  const text = shape.body.kind === 'text' ? shape.body.text : '';
  const [x, y] = toScreen(camera, [shape.box[0], shape.box[1]]);
  const [width, height] = measureText(text);
  const onKeyDown = (event: KeyboardEvent) => {
    const isEnd =
      event.key === 'Escape' || (event.key === 'Enter' && (event.ctrlKey || event.metaKey));
    if (!isEnd || event.nativeEvent.isComposing) return;
    event.preventDefault();
    props.onEnd();
  };
  return (
    <div className="board-layer" dir="ltr">
      <textarea
        ref={focusEnd}
        className="board-text"
        aria-label={t('textField')}
        value={text}
        wrap="off"
        maxLength={TEXT_LENGTH_MAX}
        style={{
          color: palette[shape.style[0]],
          font: `${FONT_PIXELS}px / ${LINE_PIXELS}px ${FONT_FAMILY}`,
          height,
          transform: `translate(${x}px, ${y}px) scale(${textScaleOf(shape, text) * camera.zoom})`,
          width: width + FONT_PIXELS,
        }}
        onChange={({ currentTarget }) => type(editor, currentTarget.value)}
        onKeyDown={onKeyDown}
        onBlur={() => endTyping(editor)}
      />
    </div>
  );
}
