// Remembers whether the person sends photos smaller or in their original size.

import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import { isPhone } from '../../platform/adapters/is-phone.ts';
import { Observable, useObservable } from '../../ui/observable.ts';

const KEY = 'rockpool-photo-size';

type PhotoSize = 'original' | 'smaller';

/** The files that are never shrunk, because they were chosen with "Attach files" and not as photos. */
export const keepsSize = new WeakSet<object>();

/** The choice made in this page, which applies even if it could not be stored. */
const chosenHere = new Observable<PhotoSize | undefined>(undefined);

/** Returns the person's last choice. By default, phones send smaller photos, because they have little storage and mobile data. */
export function usePhotoSize(): PhotoSize {
  const chosen = useObservable(chosenHere) ?? pageStorage().getItem(KEY);
  if (chosen === 'original' || chosen === 'smaller') return chosen;
  return isPhone() ? 'smaller' : 'original';
}

export function choosePhotoSize(size: PhotoSize): void {
  chosenHere.set(size);
  storeIfPossible(KEY, size);
}
