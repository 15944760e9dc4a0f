// Declares the record kinds of shared folders: which computers have a folder, and the bundles in which changes wait for
// a computer or stay in the pool backup.

import { array, bytes, map, oneOf, text, uint } from '../../encoding/schema.ts';
import { BUNDLE_BATCHES_MAX, BUNDLE_RECIPIENTS_MAX, FILE_BYTES_MAX } from '../../limits.ts';
import { id, on, v } from './kind.ts';
import { BOOKKEEPING, CHANGE } from './meaning.ts';

const FOLDER_NAME_BYTES_MAX = 100;
export const FOLDER_WRITERS_MAX = 32;

/**
 * `writers` lists user ids; without it, all members may write. Folders from 0.5.0 and earlier have no `starter` and no
 * `gitignore`.
 */
export const definitionSchema = map(
  { name: text(FOLDER_NAME_BYTES_MAX, 'required'), nonce: bytes(16) },
  { writers: array(id, FOLDER_WRITERS_MAX, 1), starter: id, gitignore: oneOf(1) },
);

export const FOLDERS_KINDS = {
  /**
   * Says that the device keeps a copy of the folder; `copy` has the copy's random number and the time when the device
   * joined. Without `copy`, the device has left the folder. `backedUp` says that the pool backup has all of that copy.
   */
  folder: {
    ...BOOKKEEPING,
    // This record may be the one with which a person shares the folder, so it is not ignored like other bookkeeping.
    afterRemoval: 'asked',
    body: map(
      { v, definition: definitionSchema },
      { copy: map({ number: uint(), ms: uint(), writes: on }), backedUp: on },
    ),
    isState: true,
  },
  /** Says whether always-on devices keep the folder. */
  folderKept: { ...CHANGE, body: map({ v, folder: id, on }), isState: true },
  /**
   * Offers a bundle, a file with these batches and their content. `to` has the numbers of the copies that the bundle is
   * for, and is empty in a bundle for on-demand devices. A bundle from an on-demand device has no `to`, and is for any
   * copy that writes. A `thin` bundle omits content that the recipients should already have.
   */
  parcel: {
    ...CHANGE,
    tag: 'file',
    body: map(
      {
        v,
        folder: id,
        root: id,
        size: uint(FILE_BYTES_MAX),
        batches: array(id, BUNDLE_BATCHES_MAX, 1),
      },
      { to: array(uint(), BUNDLE_RECIPIENTS_MAX), thin: on },
    ),
  },
  /** Says whether the pool backup keeps the folder. A folder in the backup needs no computer. */
  folderBackup: {
    ...CHANGE,
    body: map({ v, definition: definitionSchema, on }),
    isState: true,
  },
  /**
   * Names a bundle that the record's author has uploaded to the pool backup, as the stream `name` and encrypted with
   * `secret`. The bundle's first `head` bytes contain the manifest, and `hash` is their SHA-256.
   */
  backupParcel: {
    ...CHANGE,
    tag: 'file',
    body: map({
      ...{ v, folder: id, name: id, secret: id, hash: id },
      head: uint(FILE_BYTES_MAX),
      size: uint(FILE_BYTES_MAX),
    }),
  },
  /**
   * Says that the copy `copy` no longer needs the bundle `of`. `files` and `bytes` count the content of its index that
   * the copy still lacks, and `misses` says that the bundle names some of that content.
   */
  parcelTaken: {
    ...BOOKKEEPING,
    body: map({ v, of: id, copy: uint(), files: uint(), bytes: uint(), misses: on }),
    isRelation: true,
  },
} as const;
