import type { KeyboardEvent } from 'react';
import { endTyping, type } from '../edit/commands.ts';
import type { Editor } from '../edit/editor.ts';
import { toScreen } from '../model/camera.ts';
import { type Shape, TEXT_LENGTH_MAX } from '../model/shape.ts';
import { FONT_FAMILY, FONT_PIXELS, LINE_PIXELS, textScaleOf } from '../paint/outline.ts';
import { measureText } from '../paint/painter.ts';
import { t } from '../texts.ts';
import { usePalette } from './style-panel.tsx';

function focusEnd(field: HTMLTextAreaElement | null): void {
  field?.focus({ preventScroll: true });
  field?.setSelectionRange(field.value.length, field.value.length);
}

/** Lies where the text will be painted. It is scaled as a whole, because Safari zooms in on a field with a small font. */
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
