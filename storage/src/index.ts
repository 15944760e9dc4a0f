// A LevelDB database that detects damage and lost writes: every value has a checksum, every batch a number, the
// newest number is also stored in a separate file, and all table files are verified. Used for the nodes' logs and the
// desktop agent's data.

export { batchKey, readLastBatch } from './batch-numbers.ts';
export type { Operation, Urgency } from './batch-writer.ts';
export { BatchWriter } from './batch-writer.ts';
export { pooledBytes } from './byte-pool.ts';
export { fileFailure } from './file-failure.ts';
export type {
  Cursor,
  KeyRange,
  KeyValue,
  KeyValueStore,
  WriteOperation,
} from './key-value-store.ts';
export { LastBatch } from './last-batch.ts';
export type { LastBatchFile } from './last-batch-file.ts';
export { type LevelStore, openLevelStore } from './level-store.ts';
export { repairDatabase } from './salvage.ts';
export { shortageOf } from './shortage.ts';
export type { FailWith, StoreFailureCode } from './store-failure.ts';
export { decodeStoredValue, encodeStoredValue } from './stored-value.ts';
export type { SyncFigures } from './sync-times.ts';
export { type After, type Cancel, systemAfter } from './timer.ts';
export { syncDirectory, writeWholeFile } from './whole-file.ts';
