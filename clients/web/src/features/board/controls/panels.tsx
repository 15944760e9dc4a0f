// The panels beside the board, which list its shapes, its erased shapes and its keyboard shortcuts.

import { X } from 'lucide-react';
import { type KeyboardEvent, type ReactNode, useState } from 'react';
import { Button, IconButton } from '../../../ui/button.tsx';
import { goToShape, restore } from '../edit/commands.ts';
import { describe } from '../edit/describe.ts';
import { type Editor, TOOLS } from '../edit/editor.ts';
import { TOOL_KEYS } from '../edit/keyboard-input.ts';
import { t } from '../texts.ts';

export type PanelName = 'shapes' | 'erased' | 'keys';

const SHAPES_PER_PAGE = 50;
const KEYS = [
  'arrows',
  'enter',
  'next',
  'resize',
  'pan',
  'zoom',
  'erase',
  'undo',
  'all',
  'copy',
  'front',
  'escape',
] as const;

const focus = (element: HTMLElement | null) => element?.focus();

function Panel(props: {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ReactNode;
}) {
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || event.defaultPrevented) return;
    event.preventDefault();
    props.onClose();
  };
  return (
    <section className="board-bar board-panel" aria-label={props.title} onKeyDown={onKeyDown}>
      <div className="board-panel-head">
        <h3 ref={focus} tabIndex={-1}>
          {props.title}
        </h3>
        <IconButton label={t('closePanel')} icon={<X />} onClick={props.onClose} />
      </div>
      {props.children}
    </section>
  );
}

/** Lists the shapes, the topmost first. */
export function ShapeList(props: { readonly editor: Editor; readonly onClose: () => void }) {
  const { editor } = props;
  const [count, setCount] = useState(SHAPES_PER_PAGE);
  const { sorted } = editor.model;
  return (
    <Panel title={t('list')} onClose={props.onClose}>
      {sorted.length === 0 && <p className="soft small">{t('count', { count: 0 })}</p>}
      <ul className="popup-choices small">
        {sorted
          .slice(-count)
          .reverse()
          .map((shape) => (
            <li key={shape.id}>
              <button
                type="button"
                aria-pressed={editor.state.selection.has(shape.id)}
                onClick={() => goToShape(editor, shape)}
              >
                {describe(shape)}
              </button>
            </li>
          ))}
      </ul>
      {sorted.length > count && (
        <Button onClick={() => setCount(count + SHAPES_PER_PAGE)}>{t('more')}</Button>
      )}
    </Panel>
  );
}

/** Lists what anybody has erased, the newest first. */
export function ErasedList(props: { readonly editor: Editor; readonly onClose: () => void }) {
  const { editor, onClose } = props;
  const [count, setCount] = useState(SHAPES_PER_PAGE);
  const { erased } = editor.model;
  return (
    <Panel title={t('erased')} onClose={onClose}>
      <p className="soft small">{t(erased.length === 0 ? 'erased.none' : 'erased.hint')}</p>
      <ul className="popup-choices small">
        {erased.slice(0, count).map((shapes) => {
          const shape = shapes.find(({ body }) => body.kind === 'text') ?? shapes[0];
          const choose = () => {
            restore(editor, shapes);
            onClose();
          };
          return (
            <li key={shape?.id}>
              <button type="button" onClick={choose}>
                {shape && t('erased.item', { shape: describe(shape), count: shapes.length - 1 })}
              </button>
            </li>
          );
        })}
      </ul>
      {erased.length > count && (
        <Button onClick={() => setCount(count + SHAPES_PER_PAGE)}>{t('more')}</Button>
      )}
    </Panel>
  );
}

export function KeyList({ onClose }: { readonly onClose: () => void }) {
  const rows = [
    ...KEYS.map((name) => [t(`key.${name}`), t(`does.${name}`)]),
    ...TOOLS.map((tool) => [TOOL_KEYS[tool].toUpperCase(), t(`tool.${tool}`)]),
  ];
  return (
    <Panel title={t('keys')} onClose={onClose}>
      <dl className="board-keys small">
        {rows.map(([key, does]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
}
