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

/** Returns to Settings, in a dialog that was chosen there. */
export const DialogBack = createContext<(() => void) | undefined>(undefined);

/**
 * A modal dialog with the native dialog element, which keeps the focus inside and closes with Escape. It is not inside
 * the pane that opens it: a narrow window hides panes, and a modal dialog that is hidden would freeze the page.
 */
export function Dialog(props: {
  readonly title: string;
  readonly onClose: () => void;
  /** Leads from an inner screen of the dialog to the one before. */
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
    // Without a main element the title keeps the focus, rather than Close.
    dialog.querySelector('h2')?.focus();
    focusFirst(dialog);
  }, []);
  // The browser returns the focus only if a dialog is closed before it is removed, as it is by Back.
  useLayoutEffect(() => {
    const dialog = element.current;
    return () => dialog?.close();
  }, []);
  return createPortal(
    <dialog
      ref={element}
      className="dialog"
      aria-labelledby={titleId}
      // A tap above a sheet closes it.
      closedby={isTouchScreen() ? 'any' : undefined}
      // React passes on the event of a dialog that was opened from this one.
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
