import { pageFlag } from '../platform/page-flag.ts';

/** Speech input types letters by accident, so shortcuts of one key can be turned off (WCAG 2.1.4). */
export const singleKeysOff = pageFlag('rockpool-single-keys-off');
