// Loads the HPKE code on demand.

import { loadOnce } from '../load-once.ts';

/** The HPKE code is large, and the first page does not need it. */
export const loadHpke = loadOnce(() => import('./hpke.ts'));
