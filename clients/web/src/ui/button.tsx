// Renders text buttons and icon buttons.

import type { ButtonHTMLAttributes, ReactNode } from 'react';
import './button.css';

interface ButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
  readonly variant?: 'primary' | 'plain' | 'quiet' | 'danger' | undefined;
  readonly icon?: ReactNode;
  /** True while the button's action is running. A busy button ignores clicks, but unlike a disabled button it keeps the focus. */
  readonly busy?: boolean | undefined;
}

export function Button({
  variant = 'plain',
  icon,
  busy,
  children,
  className,
  ...rest
}: ButtonProps) {
  return (
    <button
      type="button"
      {...rest}
      className={`button button-${variant} ${className ?? ''}`}
      aria-disabled={busy ?? rest['aria-disabled']}
      aria-busy={busy}
      onClick={busy ? (event) => event.preventDefault() : rest.onClick}
    >
      {icon}
      {children !== undefined && <span>{children}</span>}
    </button>
  );
}

/** A square button that shows only an icon; its label is read out and shown as a tooltip. */
export function IconButton({
  label,
  icon,
  ...rest
}: ButtonHTMLAttributes<HTMLButtonElement> & { readonly label: string; readonly icon: ReactNode }) {
  return (
    <button type="button" {...rest} className="icon-button" aria-label={label} title={label}>
      {icon}
    </button>
  );
}
