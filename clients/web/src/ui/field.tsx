// Renders a labelled text input with an optional hint and length limit.

import { type InputHTMLAttributes, useId } from 'react';
import { tooLongInWords } from './too-long.ts';
import './field.css';

export function TextField({
  label,
  hint: words,
  bytesMax,
  ...rest
}: InputHTMLAttributes<HTMLInputElement> & {
  readonly label: string;
  readonly hint?: string | undefined;
  /** Longer input is reported while typing, and cannot be submitted. */
  readonly bytesMax?: number;
}) {
  const id = useId();
  const tooLong = bytesMax === undefined ? undefined : tooLongInWords(String(rest.value), bytesMax);
  const hint = tooLong ?? words;
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input
        {...rest}
        id={id}
        aria-invalid={tooLong !== undefined}
        aria-describedby={hint === undefined ? undefined : `${id}-hint`}
        autoComplete="off"
      />
      {hint !== undefined && (
        <p id={`${id}-hint`} className={tooLong === undefined ? 'soft small' : 'field-wrong small'}>
          {hint}
        </p>
      )}
    </div>
  );
}
