// The feature that pins, archives and mutes pools. It adds buttons to a pool's details, and a menu to its row in the
// list of pools. The list itself is in `shell/rail/`.

import type { Feature } from '../../shell/feature.ts';
import { PinAndArchiveButtons, PoolMenu } from './choices.tsx';

export const poolList: Feature = {
  dialogs: { 'pool-menu': PoolMenu },
  poolTraits: [({ notifyLevel }) => (notifyLevel === 'none' ? { isMuted: true } : undefined)],
  detailButtons: [PinAndArchiveButtons],
};
