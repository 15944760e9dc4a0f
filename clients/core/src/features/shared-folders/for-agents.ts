// Exports the shared-folder code that the desktop agent has in common with browsers. It is not part of the public API.

export { FolderBackup, type FolderBackupState } from './backup/folder-backup.ts';
export {
  acceptedChanges,
  decodeStoredBatch,
  inBatches,
  isWriter,
  signedBatch,
} from './batch-rules.ts';
export { type BundleContent, MANIFEST_ENTRY_BYTES, packedBytesOf } from './bundle-file.ts';
export type { Bundle } from './bundles.ts';
export { ChunkRequests } from './chunk-requests.ts';
export { originOf } from './conflict-origin.ts';
export { blockBytesOf, blockCountOf, HASH_BYTES, hashAt, lengthOf } from './file-chunks.ts';
export {
  conflictCopyChanges,
  conflictPath,
  freeConflictPaths,
  isConflictCopy,
  namesOfConflict,
} from './folder-index/conflict-names.ts';
export { findFileByLink, linkOf } from './folder-index/file-links.ts';
export {
  DELETED,
  FOLDER,
  FolderIndex,
  isSameContent,
  isSameState,
  overridingChange,
  type Version,
} from './folder-index/folder-index.ts';
export {
  childrenIn,
  inListOrder,
  matcherOf,
  matchesIn,
  totalOf,
  versionsIn,
} from './folder-index/listing.ts';
export {
  counterOf,
  covers,
  merged,
  outranking,
  withCounter,
} from './folder-index/version-vector.ts';
export type { Computer } from './folder-records.ts';
export {
  BATCHES_AT_ONCE_MAX,
  FOR_ON_DEMAND_DEVICES,
  IN_BACKUP,
  MANIFEST_BYTES_MAX,
} from './limits.ts';
export { type ComputerConnection, OnDemandIndex } from './on-demand/on-demand-index.ts';
export type { FolderMail } from './shared-folders.ts';
