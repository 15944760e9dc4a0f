// Declares file links, with which people without an account download a file from this device.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface FileLinkOptions {
  /** The link's lifetime may be at most FILE_LINK_LIFE_MAX_MS. */
  readonly lifeMs: number;
  /** If true, the link ends after one download. */
  readonly isOnce: boolean;
}

/** Describes a link with which somebody without an account can download a file while the serving device is running. */
export interface FileLinkView {
  readonly id: Id;
  /** The link is a secret, because whoever has it can download the file. */
  readonly link: string;
  readonly poolId: Id;
  readonly entryId: Id;
  readonly name: string;
  readonly size: number;
  readonly expiresMs: number;
  readonly isOnce: boolean;
  readonly downloads: number;
  /** The field is set if another of the person's devices serves the link. */
  readonly deviceId?: Id;
  /** The link has been revoked, but works until the serving device learns of that. */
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
    /** The file must be complete on this device. While the link is valid, the file is not deleted to free space. */
    createFileLink:
      onDevice<
        (poolId: Id, entryId: Id, options: FileLinkOptions) => AsyncActionResult<FileLinkView>
      >(),
    /** Lists the working links of all the person's devices. */
    fileLinks: onDevice<() => AsyncActionResult<readonly FileLinkView[]>>(),
    /**
     * Revokes a link and ends the downloads that use it. If another device serves the link, the link ends once that
     * device is told.
     */
    revokeFileLink: onDevice<(id: Id) => AsyncActionResult>(),
  },
} as const;
