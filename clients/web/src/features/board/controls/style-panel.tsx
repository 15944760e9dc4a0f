import { PaintBucket } from 'lucide-react';
import { useState } from 'react';
import { IconButton } from '../../../ui/button.tsx';
import { ONE_PANE, useMediaQuery } from '../../../ui/use-screen.ts';
import { setStyle } from '../edit/commands.ts';
import type { Editor } from '../edit/editor.ts';
import { COLORS, type Shape, SIZES } from '../model/shape.ts';
import { PALETTES } from '../paint/outline.ts';
import { t } from '../texts.ts';

export function usePalette(): readonly string[] {
  return PALETTES[useMediaQuery('(prefers-color-scheme: dark)') ? 'dark' : 'light'];
}

/** Colour, size and filling of the selected shapes, or of the next ones. On a phone it is folded into one button. */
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
