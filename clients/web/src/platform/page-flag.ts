// Stores small yes/no choices in the page's storage.

import { pageStorage } from './adapters/borrowed-computer.ts';

export function pageFlag(key: string) {
  return {
    isSet: () => pageStorage().getItem(key) !== null,
    set(isSet: boolean): void {
      try {
        if (isSet) pageStorage().setItem(key, 'yes');
        else pageStorage().removeItem(key);
      } catch {
        // The disk is full, so the choice stays as it was.
      }
    },
  };
}
