// The feature that pins and archives a pool from its details, and also mutes it from its menu in the list of pools. The
// list itself is in `shell/rail/`.

import type { Feature } from '../../shell/feature.ts';
import { PlaceButtons, PoolMenu } from './choices.tsx';

export const poolList: Feature = {
  dialogs: { 'pool-menu': PoolMenu },
  poolTraits: [({ notifyLevel }) => (notifyLevel === 'none' ? { isMuted: true } : undefined)],
  detailButtons: [PlaceButtons],
};
