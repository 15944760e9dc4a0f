import { type ReactNode, useState } from 'react';
import './avatar.css';

/**
 * The picture of a person, or the initials of a person or pool on their colour. Decorative, because the name is shown
 * beside it.
 */
export function Avatar(props: {
  readonly name: string;
  readonly hue: number;
  readonly picture?: string | undefined;
  /** Shown instead of the initials. */
  readonly icon?: ReactNode;
  readonly online?: boolean | undefined;
  readonly square?: boolean;
}) {
  const { picture } = props;
  const [broken, setBroken] = useState<string>();
  const initials = props.name
    .split(/\s+/)
    .slice(0, 2)
    .map((word) => Array.from(word)[0] ?? '')
    .join('');
  return (
    <span className={props.square ? 'avatar avatar-square' : 'avatar'} aria-hidden="true">
      {picture === undefined || picture === broken ? (
        <span className="avatar-face" style={{ backgroundColor: `hsl(${props.hue} 55% 30%)` }}>
          {props.icon ?? initials}
        </span>
      ) : (
        <img className="avatar-face" src={picture} alt="" onError={() => setBroken(picture)} />
      )}
      {props.online === true && <span className="avatar-online" />}
    </span>
  );
}
