// Maps the exceptions of storage ports to error codes.

export type StoreFailure = 'STORE_FULL' | 'STORE_NO_FILES' | 'DEVICE_FAILED';

export function failureOf(cause: unknown): StoreFailure {
  const name = cause instanceof Error ? cause.name : '';
  if (name === 'QuotaExceededError') return 'STORE_FULL';
  return name === 'NoFilesError' ? 'STORE_NO_FILES' : 'DEVICE_FAILED';
}
