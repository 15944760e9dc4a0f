// Pinning and archiving a pool in its details, and also muting it in its menu in the list. The list itself is in `shell/rail/`.

import type { Feature } from '../../shell/feature.ts';
import { PlaceButtons, PoolMenu } from './choices.tsx';

export const poolList: Feature = {
  dialogs: { 'pool-menu': PoolMenu },
  poolTraits: [({ notifyLevel }) => (notifyLevel === 'none' ? { isMuted: true } : undefined)],
  detailButtons: [PlaceButtons],
};
