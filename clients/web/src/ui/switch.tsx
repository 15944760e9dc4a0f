import { type ReactNode, useId } from 'react';
import './switch.css';

/** A setting that takes effect at once. The children explain it. */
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
