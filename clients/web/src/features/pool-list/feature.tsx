// Pinning and archiving a pool: in its details, and in its menu in the list. The list itself is in `shell/rail/`.

import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse, partOnUse } from '../../ui/on-use.tsx';

export const poolList: Feature = {
  dialogs: { 'pool-menu': dialogOnUse(async () => (await import('./choices.tsx')).PoolMenu) },
  detailButtons: [partOnUse(async () => (await import('./choices.tsx')).PlaceButtons)],
};
