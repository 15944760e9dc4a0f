// Renders the avatars of people and pools.

import type { PersonView } from '@rockpool/client-core';
import { type ReactNode, useState } from 'react';
import './avatar.css';

/**
 * Larger pictures are not shown. Rockpool makes smaller ones, but a picture from another program may declare enough
 * pixels to exhaust the memory.
 */
const SIDE_PIXELS_MAX = 2_048;

/**
 * Shows the picture of a person or pool, or their initials on their colour. The avatar is hidden from screen readers,
 * because the name is shown beside it.
 */
export function Avatar(props: {
  readonly name: string;
  readonly hue: number;
  readonly picture?: string | undefined;
  /** This icon is shown instead of the initials. */
  readonly icon?: ReactNode;
  readonly online?: boolean | undefined;
  readonly square?: boolean;
}) {
  const { picture } = props;
  const [broken, setBroken] = useState<string>();
  // The image stays hidden until its size has been checked, because a browser decodes an image only when it is visible.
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
