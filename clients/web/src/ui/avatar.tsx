import type { PersonView } from '@rockpool/client-core';
import { type ReactNode, useState } from 'react';
import './avatar.css';

/** Rockpool makes smaller pictures. Another program's may state so many pixels that they would fill the memory. */
const SIDE_PIXELS_MAX = 2_048;

/**
 * The picture of a person or pool, or their initials on their colour. Decorative, because the name is shown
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
  // A browser decodes an image only when it is visible.
  const showIfSmall = (image: HTMLImageElement | null) => {
    if (!image?.complete) return;
    if (Math.max(image.naturalWidth, image.naturalHeight) > SIDE_PIXELS_MAX) setBroken(picture);
    else if (image.naturalWidth > 0) image.style.visibility = 'inherit';
  };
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
        <img
          key={picture}
          ref={showIfSmall}
          onLoad={({ currentTarget }) => showIfSmall(currentTarget)}
          className="avatar-face"
          src={picture}
          alt=""
          onError={() => setBroken(picture)}
        />
      )}
      {props.online === true && <span className="avatar-online" />}
    </span>
  );
}

export function PersonAvatar(props: {
  readonly person: PersonView & { readonly picture?: string };
  readonly online?: boolean;
}) {
  const { name, hue, picture, isNameUnknown } = props.person;
  return <Avatar name={isNameUnknown ? '?' : name} {...{ hue, picture }} online={props.online} />;
}
