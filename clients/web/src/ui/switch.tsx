// Renders an on/off switch for a setting that takes effect at once.

import { type ReactNode, useId } from 'react';
import './switch.css';

/** The children are shown below the switch as its explanation. */
export function Switch(props: {
  readonly label: string;
  readonly isOn: boolean;
  readonly busy: boolean;
  readonly onChange: (isOn: boolean) => void;
  readonly children: ReactNode;
}) {
  const id = useId();
  return (
    <>
      <div className="switch">
        <input
          id={id}
          type="checkbox"
          role="switch"
          checked={props.isOn}
          aria-checked={props.isOn}
          aria-describedby={`${id}-hint`}
          aria-disabled={props.busy}
          onChange={({ currentTarget: { checked } }) => {
            if (!props.busy) props.onChange(checked);
          }}
        />
        <label htmlFor={id}>{props.label}</label>
      </div>
      <p id={`${id}-hint`} className="soft small">
        {props.children}
      </p>
    </>
  );
}
