import { type ComponentType, useEffect, useState } from 'react';
import { Opening } from './opening.tsx';

type PartName = Exclude<keyof typeof import('./later-parts.ts'), 'openLocked' | 'endNotifications'>;

/** `React.lazy` is not used, because it shows its fallback for at least 300 ms. */
export function LazyPart({ name }: { readonly name: PartName }) {
  const [Part, setPart] = useState<ComponentType>();
  const [failure, setFailure] = useState<unknown>();

  useEffect(() => {
    import('./later-parts.ts').then((parts) => setPart(() => parts[name]), setFailure);
  }, [name]);

  if (failure !== undefined) throw failure;
  return Part === undefined ? <Opening /> : <Part />;
}
