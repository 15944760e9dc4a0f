// Renders a modal dialog with a title and buttons to go back and to close.

import { ArrowLeft, X } from 'lucide-react';
import {
  createContext,
  type ReactNode,
  useContext,
  useEffect,
  useId,
  useLayoutEffect,
  useRef,
} from 'react';
import { createPortal } from 'react-dom';
import { IconButton } from './button.tsx';
import { focusFirst } from './focus-first.ts';
import { t } from './texts.ts';
import { isTouchScreen } from './touch.ts';
import './dialog.css';

/** Provides the function that returns to Settings, for a dialog that was opened from Settings. */
export const DialogBack = createContext<(() => void) | undefined>(undefined);

/**
 * Uses the native dialog element, which traps the focus and closes on Escape. The dialog is rendered outside the pane
 * that opens it, because a narrow window hides panes, and a hidden modal dialog would freeze the page.
 */
export function Dialog(props: {
  readonly title: string;
  readonly onClose: () => void;
  /** Adds a button that leads from an inner screen of the dialog back to the previous screen. */
  readonly back?: { readonly label: string; readonly go: () => void } | undefined;
  readonly children: ReactNode;
}) {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const toSettings = useContext(DialogBack);
  const back = props.back ?? (toSettings && { label: t('back'), go: toSettings });
  useEffect(() => {
    const dialog = element.current;
    if (dialog === null || dialog.open) return;
    dialog.showModal();
    // The title is focused first, so that the title rather than Close has the focus if `focusFirst` finds no main
    // element.
    dialog.querySelector('h2')?.focus();
    focusFirst(dialog);
  }, []);
  // The browser restores the focus only if a dialog is closed before it is removed. The Back button unmounts the dialog
  // without closing it, so it is closed here.
  useLayoutEffect(() => {
    const dialog = element.current;
    return () => dialog?.close();
  }, []);
  return createPortal(
    <dialog
      ref={element}
      className="dialog"
      aria-labelledby={titleId}
      // On a touch screen the dialog is a bottom sheet, and a tap above the sheet closes it.
      closedby={isTouchScreen() ? 'any' : undefined}
      // The target is checked, because React also bubbles the close event of a nested dialog up to this handler.
      onClose={({ target, currentTarget }) => target === currentTarget && props.onClose()}
    >
      <header className="dialog-header">
        {back && <IconButton label={back.label} icon={<ArrowLeft />} onClick={back.go} />}
        <h2 id={titleId} tabIndex={-1}>
          {props.title}
        </h2>
        <IconButton label={t('close')} icon={<X />} onClick={() => element.current?.close()} />
      </header>
      <div className="dialog-body">
        <DialogBack value={undefined}>{props.children}</DialogBack>
      </div>
    </dialog>,
    document.body,
  );
}
