// Shared folders: which computers have them, and the parcels in which changes wait for a computer or stay in the backup.

import { array, bytes, map, oneOf, text, uint } from '../../encoding/schema.ts';
import { BUNDLE_BATCHES_MAX, BUNDLE_RECIPIENTS_MAX, FILE_BYTES_MAX } from '../../limits.ts';
import { id, on, v } from './kind.ts';
import { BOOKKEEPING, CHANGE } from './meaning.ts';

const FOLDER_NAME_BYTES_MAX = 100;
export const FOLDER_WRITERS_MAX = 32;

/** Without `writers`, which are users, all members may write. Folders from 0.5.0 and earlier have no `starter` and no `gitignore`. */
export const definitionSchema = map(
  { name: text(FOLDER_NAME_BYTES_MAX, 'required'), nonce: bytes(16) },
  { writers: array(id, FOLDER_WRITERS_MAX, 1), starter: id, gitignore: oneOf(1) },
);

export const FOLDERS_KINDS = {
  /**
   * The device keeps a copy of the folder, with this random number and since this time. Without `copy`, it has left. `backedUp` says
   * that the backup has all of that copy.
   */
  folder: {
    ...BOOKKEEPING,
    // It may be the record by which a person shares the folder.
    afterRemoval: 'asked',
    body: map(
      { v, definition: definitionSchema },
      { copy: map({ number: uint(), ms: uint(), writes: on }), backedUp: on },
    ),
    isState: true,
  },
  /** Whether always-on devices keep the folder. */
  folderKept: { ...CHANGE, body: map({ v, folder: id, on }), isState: true },
  /**
   * Offers a file with these batches and their content. `to` has the numbers of copies, and is empty in a parcel for guests. A guest's
   * parcel has none, and is for any copy that writes. With `thin`, it leaves out content that they should have.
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
  /** Whether the pool's backup keeps the folder, which then needs no computer. */
  folderBackup: {
    ...CHANGE,
    body: map({ v, definition: definitionSchema, on }),
    isState: true,
  },
  /**
   * Names a parcel that its author has put into the backup, as the stream `name` and sealed with `secret`. Its first `head` bytes have
   * the manifest, and the SHA-256 `hash`.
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
  /** This copy needs the parcel `of` no more. `files` and `bytes` are what it lacks of its index, and `misses` says that the parcel names some of that. */
  parcelTaken: {
    ...BOOKKEEPING,
    body: map({ v, of: id, copy: uint(), files: uint(), bytes: uint(), misses: on }),
    isRelation: true,
  },
} as const;
