import { keepIfPossible, pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { isPhone } from '../../platform/adapters/is-phone.ts';
import { Observable, useObservable } from '../../ui/observable.ts';

const KEY = 'rockpool-photo-size';

type PhotoSize = 'original' | 'smaller';

/** The files that were chosen under "Attach files", which is how people send originals. */
export const keepsSize = new WeakSet<object>();

/** It counts even if it could not be stored. */
const chosenHere = new Observable<PhotoSize | undefined>(undefined);

/** The person's last choice. Before that, phones send smaller photos, because they have little space and data. */
export function usePhotoSize(): PhotoSize {
  const chosen = useObservable(chosenHere) ?? pageStorage().getItem(KEY);
  if (chosen === 'original' || chosen === 'smaller') return chosen;
  return isPhone() ? 'smaller' : 'original';
}

export function choosePhotoSize(size: PhotoSize): void {
  chosenHere.set(size);
  keepIfPossible(KEY, size);
}
