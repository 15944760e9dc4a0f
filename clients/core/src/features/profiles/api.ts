// The names and pictures of a person and of this device, and the picture of a pool.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/account.ts' {
  interface Me {
    /** A `data:` URL, if the person has chosen a picture. */
    readonly picture?: string;
  }
}

declare module '../../view/pool.ts' {
  interface MemberView {
    /** A `data:` URL, if the person has chosen a picture. */
    readonly picture?: string;
    /** The picture is the one that the person chose for this pool. */
    readonly hasAliasPicture?: true;
  }
  interface PoolView {
    /** A `data:` URL, if an owner has chosen a picture. */
    readonly picture?: string;
  }
}

const ERRORS = {
  PICTURE_REFUSED: {
    message: 'This picture cannot be used.',
    remedy: 'Choose a JPEG of at most 16 KiB.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly profiles: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const profiles = {
  name: 'profiles',
  errors: ERRORS,
  actions: {
    renameMe: onDevice<(name: string, hue: number) => Acted>({
      order: 'queued',
      opensAllPools: true,
    }),
    /** Names this device. The members of its pools see the name. */
    renameDevice: onDevice<(name: string) => Acted>({ order: 'queued', opensAllPools: true }),
    /** A JPEG of at most PICTURE_BYTES_MAX; without one, the picture is removed. */
    setPicture: onDevice<(image?: Uint8Array) => Acted>({ order: 'queued', opensAllPools: true }),
    /** Another name for this person in one pool; without one, the usual name counts. Members can still learn the usual name. */
    setAlias: inPool<(poolId: Id, name?: string) => Acted>(),
    /** Another picture for this person in one pool; without one, the usual picture counts. */
    setAliasPicture: inPool<(poolId: Id, image?: Uint8Array) => Acted>(),
    /** For owners. A JPEG of at most PICTURE_BYTES_MAX; without one, the picture is removed. */
    setPoolPicture: inPool<(poolId: Id, image?: Uint8Array) => Acted>(),
  },
} as const;
