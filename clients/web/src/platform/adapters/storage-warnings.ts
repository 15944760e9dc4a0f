// Warnings about this device's storage, which the engine cannot detect. 'forgetful' means that the browser
// deletes the data of sites that are not visited for a week.

export type StorageWarning = 'full' | 'forgetful';

const DISMISSED_KEY = 'rockpool-note-read';

export class StorageWarnings {
  #warning: StorageWarning | undefined;
  readonly #listeners = new Set<() => void>();
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>;

  constructor(storage: Pick<Storage, 'getItem' | 'setItem'>) {
    this.#storage = storage;
  }

  readonly current = (): StorageWarning | undefined => this.#warning;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Shows one warning at a time; 'full' has priority. 'forgetful' is not shown again after it was dismissed. */
  show(warning: StorageWarning): void {
    if (
      warning === 'forgetful' &&
      (this.#warning === 'full' || this.#storage.getItem(DISMISSED_KEY) !== null)
    )
      return;
    this.#set(warning);
  }

  readonly dismiss = (): void => {
    try {
      if (this.#warning === 'forgetful') this.#storage.setItem(DISMISSED_KEY, 'forgetful');
    } catch {
      // The disk is full, so the warning appears again at the next start.
    }
    this.#set(undefined);
  };

  #set(warning: StorageWarning | undefined): void {
    this.#warning = warning;
    for (const listener of this.#listeners) listener();
  }
}
