// Renders a popup that opens from a button.

import { type KeyboardEvent, type ReactNode, useLayoutEffect, useRef } from 'react';
import { createPortal } from 'react-dom';
import { Dialog } from './dialog.tsx';
import { isTouchScreen } from './touch.ts';
import './popup.css';

const GAP_PX = 6;

interface PopupProps {
  readonly title: string;
  /** The bounding rectangle of the button that opened the popup. */
  readonly beside: DOMRect | undefined;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** Shows a few choices beside a button. On a touch screen, shows them in a bottom sheet within reach of the thumb. */
export function Popup(props: PopupProps) {
  if (!isTouchScreen() && props.beside) return <AnchoredPopup {...props} beside={props.beside} />;
  return (
    <Dialog title={props.title} onClose={props.onClose}>
      {props.children}
    </Dialog>
  );
}

function AnchoredPopup({
  title,
  beside,
  onClose,
  children,
}: PopupProps & { readonly beside: DOMRect }) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    if (dialog === null) return;
    dialog.showModal();
    const { offsetWidth: width, offsetHeight: height } = dialog;
    const within = (px: number, endPx: number) => Math.max(GAP_PX, Math.min(px, endPx - GAP_PX));
    const fitsBelow = beside.bottom + height + 2 * GAP_PX <= innerHeight;
    const top = fitsBelow ? beside.bottom + GAP_PX : beside.top - GAP_PX - height;
    const afterButton = document.dir === 'rtl' ? beside.left : innerWidth - beside.right;
    // The popup opens towards the middle of the window.
    const end = afterButton > innerWidth / 2 ? afterButton + beside.width - width : afterButton;
    dialog.style.insetBlockStart = `${within(top, innerHeight - height)}px`;
    dialog.style.insetInlineEnd = `${within(end, innerWidth - width)}px`;
    // The browser restores the focus only if a dialog is closed before it is removed.
    return () => dialog.close();
  }, [beside]);
  return createPortal(
    <dialog
      ref={element}
      className="popup"
      aria-label={title}
      onClose={onClose}
      onKeyDown={moveFocus}
      // A click has the dialog element itself as its target only if it hits the backdrop.
      onClick={({ target, currentTarget }) => target === currentTarget && currentTarget.close()}
    >
      <div className="popup-body">{children}</div>
    </dialog>,
    document.body,
  );
}

/** The left and right arrow keys focus the adjacent button. The up and down keys focus the nearest button in the adjacent row. */
function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const buttons = [...event.currentTarget.querySelectorAll('button')];
  const at = buttons.indexOf(event.target as HTMLButtonElement);
  const here = buttons[at];
  if (here === undefined || !/^(Arrow|Home|End)/.test(event.key)) return;
  event.preventDefault();
  const nearest = (others: readonly HTMLElement[]) => {
    const top = others.find(({ offsetTop }) => offsetTop !== here.offsetTop)?.offsetTop;
    const distance = ({ offsetLeft }: HTMLElement) => Math.abs(offsetLeft - here.offsetLeft);
    return others.filter((it) => it.offsetTop === top).sort((a, b) => distance(a) - distance(b))[0];
  };
  const right = document.dir === 'rtl' ? -1 : 1;
  const targets: Record<string, HTMLElement | undefined> = {
    ArrowRight: buttons[at + right],
    ArrowLeft: buttons[at - right],
    ArrowDown: nearest(buttons.slice(at)) ?? buttons[0],
    ArrowUp: nearest(buttons.slice(0, at).reverse()) ?? buttons.at(-1),
    Home: buttons[0],
    End: buttons.at(-1),
  };
  targets[event.key]?.focus();
}
