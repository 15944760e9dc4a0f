// Links with which people without an account get a file from this device.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface FileLinkOptions {
  /** At most FILE_LINK_LIFE_MAX_MS. */
  readonly lifeMs: number;
  /** The link ends after one download. */
  readonly isOnce: boolean;
}

/** A link with which somebody without an account gets a file from this device, while it runs. */
export interface FileLinkView {
  readonly id: Id;
  /** A secret: whoever has it gets the file. */
  readonly link: string;
  readonly poolId: Id;
  readonly entryId: Id;
  readonly name: string;
  readonly size: number;
  readonly expiresMs: number;
  readonly isOnce: boolean;
  readonly downloads: number;
  /** The device that serves it, if that is another one of the person. */
  readonly deviceId?: Id;
  /** It was revoked, and works until that device has learnt of it. */
  readonly isRevoked?: true;
}

const ERRORS = {
  FILE_LINK_LIFE: {
    message: 'A link can be valid for 30 days at most.',
    remedy: 'Choose a shorter time.',
  },
  FILE_LINKS_TOO_MANY: {
    message: 'This device has 100 links to files already.',
    remedy: 'Revoke one that is not needed any more.',
  },
  FILE_LINK_UNKNOWN: {
    message: 'This device has no such link.',
    remedy: 'It may have ended already. Look at the list of links.',
  },
  FILE_LINK_BROKEN: {
    message: 'This link is incomplete.',
    remedy: 'Copy the whole link, or ask for it again.',
  },
  FILE_LINK_SILENT: {
    message: 'The sender’s device is offline, or the link has ended.',
    remedy: 'Ask the sender to open Rockpool, or to make a new link.',
  },
  FILE_LINK_GONE: {
    message: 'The sender’s device has this file no more.',
    remedy: 'Ask the sender for a new link.',
  },
  FILE_LINK_BUSY: {
    message: 'Somebody else is downloading from the sender’s device.',
    remedy: 'Try again later. If the link was for one download, ask for a new one.',
  },
  FILE_LINK_NO_PATH: {
    message: 'The sender’s device answered, but no connection to it could be made.',
    remedy: 'Try another network, such as mobile data.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly fileLinks: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const fileLinks = {
  name: 'file-links',
  errors: ERRORS,
  actions: {
    /** The file must be complete here. It is not deleted to make room while the link is valid. */
    createFileLink:
      onDevice<(poolId: Id, entryId: Id, options: FileLinkOptions) => Acted<FileLinkView>>(),
    /** The links of all the person's devices that still work. */
    fileLinks: onDevice<() => Acted<readonly FileLinkView[]>>(),
    /** Also ends the downloads that use the link. If another device serves it, it ends once that device is told. */
    revokeFileLink: onDevice<(id: Id) => Acted>(),
  },
} as const;
