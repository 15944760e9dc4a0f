import { loadOnce } from '../load-once.ts';

/** The code of HPKE is large, and the first page does not need it. */
export const loadHpke = loadOnce(() => import('./hpke.ts'));
