// Renders a labelled drop-down list for choosing one of a few values.

import { useId, useState } from 'react';
import './field.css';

export function SelectField<T extends string | number>(props: {
  readonly label: string;
  readonly hint?: string;
  readonly value: T;
  readonly options: readonly { readonly value: T; readonly text: string; readonly lang?: string }[];
  /**
   * If this callback returns a promise, the chosen value is shown until the promise settles, so that the next arrow key
   * continues from that value.
   */
  readonly onChoose: (value: T) => unknown;
}) {
  const id = useId();
  const { label, hint, value, options, onChoose } = props;
  const [pending, setPending] = useState<{ readonly value: T }>();
  const choose = (chosen: T) => {
    const saving = onChoose(chosen);
    if (!(saving instanceof Promise)) return;
    const choice = { value: chosen };
    setPending(choice);
    void saving.finally(() => setPending((latest) => (latest === choice ? undefined : latest)));
  };
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <select
        id={id}
        value={pending?.value ?? value}
        aria-describedby={hint === undefined ? undefined : `${id}-hint`}
        onChange={({ target }) => {
          const chosen = options[target.selectedIndex];
          if (chosen !== undefined) choose(chosen.value);
        }}
      >
        {options.map((option) => (
          <option key={option.value} value={option.value} lang={option.lang}>
            {option.text}
          </option>
        ))}
      </select>
      {hint !== undefined && (
        <p id={`${id}-hint`} className="soft small">
          {hint}
        </p>
      )}
    </div>
  );
}
