// Declares the actions that set the person's name and picture, this device's name, and a pool's picture.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

declare module '../../view/account.ts' {
  interface Me {
    /** The picture is a `data:` URL, and is omitted unless the person has chosen one. */
    readonly picture?: string;
  }
}

declare module '../../view/pool.ts' {
  interface MemberView {
    /** The picture is a `data:` URL, and is omitted unless the member has chosen one. */
    readonly picture?: string;
    /** The field is set if `picture` is the one that the member chose for this pool only. */
    readonly hasAliasPicture?: true;
  }
  interface PoolView {
    /** The picture is a `data:` URL, and is omitted unless an owner has chosen one. */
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
    renameMe: onDevice<(name: string, hue: number) => AsyncActionResult>({
      order: 'queued',
      opensAllPools: true,
    }),
    /** Names this device. The members of its pools see the name. */
    renameDevice: onDevice<(name: string) => AsyncActionResult>({
      order: 'queued',
      opensAllPools: true,
    }),
    /** Sets the person's picture to a JPEG of at most PICTURE_BYTES_MAX. Without `image`, the picture is removed. */
    setPicture: onDevice<(image?: Uint8Array) => AsyncActionResult>({
      order: 'queued',
      opensAllPools: true,
    }),
    /**
     * Sets another name for this person in one pool. Without `name`, the usual name applies again. Members can still
     * learn the usual name.
     */
    setAlias: inPool<(poolId: Id, name?: string) => AsyncActionResult>(),
    /** Sets another picture for this person in one pool. Without `image`, the usual picture applies again. */
    setAliasPicture: inPool<(poolId: Id, image?: Uint8Array) => AsyncActionResult>(),
    /** Lets an owner set the pool's picture to a JPEG of at most PICTURE_BYTES_MAX. Without `image`, the picture is removed. */
    setPoolPicture: inPool<(poolId: Id, image?: Uint8Array) => AsyncActionResult>(),
  },
} as const;
