// The components of shared folders that other features show. They are rarely needed, so they are loaded on first use.

import { LoadedOnUse } from '../../platform/loaded-on-use.ts';
import { onUse } from '../../ui/on-use.tsx';

export const OnlyCopies = onUse(
  new LoadedOnUse(async () => (await import('./only-copies.tsx')).OnlyCopies),
  () => null,
);
