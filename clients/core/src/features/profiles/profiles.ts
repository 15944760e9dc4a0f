import {
  DISPLAY_NAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  PICTURE_BYTES_MAX,
  toCleanLine,
  toHex,
} from '@rockpool/protocol';
import { succeeded } from '../../base/result.ts';
import { nameFailure } from '../../base/text/name-failure.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { Acted, PartOf, PoolPartOf } from '../../engine/feature.ts';
import type { Room } from '../../pool/room.ts';
import type { profiles } from './api.ts';
import { failed } from './api.ts';
import { Pictures } from './pictures.ts';

const HUE_DEGREES = 360;
const JPEG_START = [0xff, 0xd8, 0xff];

export function start({ names }: FeatureContext, { account }: SignIn): PartOf<typeof profiles> {
  const userId = toHex(account.user[1]);
  const picturesIn = new WeakMap<Room, Pictures>();
  /** The pictures of the first pool that has the person's usual picture, or a record that removes it. */
  const newest = () =>
    names
      .writtenRooms()
      .map((room) => picturesIn.get(room))
      .find((it) => it?.image(userId));
  return {
    actions: {
      renameMe: async (typed, anyHue) => {
        const name = toCleanLine(typed);
        const hue = ((Math.round(anyHue) % HUE_DEGREES) + HUE_DEGREES) % HUE_DEGREES;
        return (
          nameFailure(name, DISPLAY_NAME_BYTES_MAX) ??
          names.renamePerson({ name, hue }).then(() => succeeded())
        );
      },
      renameDevice: async (typed) => {
        const name = toCleanLine(typed);
        return (
          nameFailure(name, FULL_NAME_BYTES_MAX) ?? names.renameDevice(name).then(() => succeeded())
        );
      },
      setPicture: (image) => setPicture(names.writtenRooms(), image),
    },
    me: () => {
      const picture = newest()?.url(userId);
      return picture === undefined ? {} : { picture };
    },
    introduce: async (room) => {
      const image = newest()?.image(userId);
      if (image !== undefined && picturesIn.get(room)?.image(userId) === undefined)
        await room.writeSecond('picture', { v: 1, image });
    },
    pool: (room) => {
      const pictures = new Pictures(room);
      picturesIn.set(room, pictures);
      return poolPart(room, pictures);
    },
  };
}

function poolPart(room: Room, pictures: Pictures): PoolPartOf<typeof profiles> {
  return {
    actions: {
      setAlias: (name) => setAlias(room, name),
      setAliasPicture: (image) => setPicture([room], image, 'alias'),
      setPoolPicture: (image) =>
        room.isOwner ? setPicture([room], image, 'pool') : failed('POOL_OWNERS_ONLY'),
    },
    view: () => (pictures.poolUrl === undefined ? {} : { picture: pictures.poolUrl }),
    // Only a chat shows a member's picture in the list of pools.
    summary: () => ({
      shorten: (view) => ({
        ...view,
        members: view.members.map(({ picture, ...member }) =>
          picture && !member.isMe && view.members.length === 2 ? { ...member, picture } : member,
        ),
      }),
    }),
    memberView: (user) => {
      const [alias, usual] = [pictures.aliasUrl(user), pictures.url(user)];
      if (alias !== undefined) return { picture: alias, hasAliasPicture: true };
      return usual === undefined ? {} : { picture: usual };
    },
  };
}

async function setAlias(room: Room, typed: string | undefined): Acted {
  const name = toCleanLine(typed ?? '');
  const failure = typed === undefined ? undefined : nameFailure(name, FULL_NAME_BYTES_MAX);
  if (failure !== undefined) return failure;
  if (name !== (room.people.aliases.of(room.userId) ?? ''))
    await room.writeSecond('alias', { v: 1, name });
  return succeeded();
}

/** Without an image, the picture is removed. */
async function setPicture(
  rooms: readonly Room[],
  image: Uint8Array | undefined,
  of?: 'alias' | 'pool',
): Acted {
  const isJpeg = JPEG_START.every((byte, at) => image?.[at] === byte);
  if (image && (!isJpeg || image.length > PICTURE_BYTES_MAX)) return failed('PICTURE_REFUSED');
  const body = { v: 1, image: image ?? new Uint8Array(0), ...(of && { of }) } as const;
  for (const room of rooms) await room.writeSecond('picture', body);
  return succeeded();
}
