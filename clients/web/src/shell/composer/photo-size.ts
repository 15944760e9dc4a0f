import { Held } from '../../ui/held.ts';

/** Whether the person has chosen to send photos smaller. The choice lasts as long as the page. */
export const sendsSmaller = new Held(false);
