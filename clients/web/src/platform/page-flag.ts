import { pageStorage } from './adapters/borrowed-computer.ts';

/** A small choice that this browser remembers. */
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
