export type StoreFailure = 'STORE_FULL' | 'STORE_NO_FILES' | 'DEVICE_FAILED';

/** The code for an exception of a port. A port says the cause by the name of its error. */
export function failureOf(cause: unknown): StoreFailure {
  const name = cause instanceof Error ? cause.name : '';
  if (name === 'QuotaExceededError') return 'STORE_FULL';
  return name === 'NoFilesError' ? 'STORE_NO_FILES' : 'DEVICE_FAILED';
}
