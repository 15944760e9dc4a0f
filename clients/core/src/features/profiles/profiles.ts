// Writes the names, aliases and pictures of the person, the device and the pool, and adds the pictures to the views.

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
import type { AsyncActionResult, DevicePluginOf, PoolPluginOf } from '../../engine/feature.ts';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import type { profiles } from './api.ts';
import { failed } from './api.ts';
import { Pictures } from './pictures.ts';

const HUE_DEGREES = 360;
const JPEG_START = [0xff, 0xd8, 0xff];

export function start(
  { names }: FeatureContext,
  { account }: SignIn,
): DevicePluginOf<typeof profiles, PoolWithMessages> {
  const userId = toHex(account.user[1]);
  const picturesIn = new WeakMap<PoolWithMessages, Pictures>();
  /** Returns the `Pictures` of the first pool in which the person has set or removed their usual picture. */
  const newest = () =>
    names
      .writtenPools()
      .map((openPool) => picturesIn.get(openPool))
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
      setPicture: (image) => setPicture(names.writtenPools(), image),
    },
    me: () => {
      const picture = newest()?.url(userId);
      return picture === undefined ? {} : { picture };
    },
    introduce: async (openPool) => {
      const image = newest()?.image(userId);
      if (image !== undefined && picturesIn.get(openPool)?.image(userId) === undefined)
        await openPool.writeSecond('picture', { v: 1, image });
    },
    pool: (openPool) => {
      const pictures = new Pictures(openPool);
      picturesIn.set(openPool, pictures);
      return poolPlugin(openPool, pictures);
    },
  };
}

function poolPlugin(openPool: PoolWithMessages, pictures: Pictures): PoolPluginOf<typeof profiles> {
  return {
    actions: {
      setAlias: (name) => setAlias(openPool, name),
      setAliasPicture: (image) => setPicture([openPool], image, 'alias'),
      setPoolPicture: (image) =>
        openPool.isOwner ? setPicture([openPool], image, 'pool') : failed('POOL_OWNERS_ONLY'),
    },
    view: () => (pictures.poolUrl === undefined ? {} : { picture: pictures.poolUrl }),
    // The summary drops members' pictures, because only a private chat shows one in the list of pools.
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

async function setAlias(openPool: PoolWithMessages, typed: string | undefined): AsyncActionResult {
  const name = toCleanLine(typed ?? '');
  const failure = typed === undefined ? undefined : nameFailure(name, FULL_NAME_BYTES_MAX);
  if (failure !== undefined) return failure;
  if (name !== (openPool.people.aliases.of(openPool.userId) ?? ''))
    await openPool.writeSecond('alias', { v: 1, name });
  return succeeded();
}

/** Without an image, the picture is removed. */
async function setPicture(
  openPools: readonly PoolWithMessages[],
  image: Uint8Array | undefined,
  of?: 'alias' | 'pool',
): AsyncActionResult {
  const isJpeg = JPEG_START.every((byte, at) => image?.[at] === byte);
  if (image && (!isJpeg || image.length > PICTURE_BYTES_MAX)) return failed('PICTURE_REFUSED');
  const body = { v: 1, image: image ?? new Uint8Array(0), ...(of && { of }) } as const;
  for (const openPool of openPools) await openPool.writeSecond('picture', body);
  return succeeded();
}
