// What other features show of shared folders. It is rare, and so not in the first load.

import { LoadedOnUse } from '../../platform/loaded-on-use.ts';
import { onUse } from '../../ui/on-use.tsx';

export const OnlyCopies = onUse(
  new LoadedOnUse(async () => (await import('./only-copies.tsx')).OnlyCopies),
  () => null,
);
