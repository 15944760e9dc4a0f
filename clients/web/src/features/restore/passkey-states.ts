// Which of the person's passkeys are worth a prompt on this device.

import type { Me } from '@rockpool/client-core';

/** Those that have not failed here, and that open the saved things or do not. */
function untried({ passkeys, restore }: Me, hasOpener: boolean): readonly string[] {
  const { withoutOpener = [], withoutSecret = [] } = restore ?? {};
  return passkeys
    .map(({ passkeyId }) => passkeyId)
    .filter((id) => !withoutSecret.includes(id) && withoutOpener.includes(id) !== hasOpener);
}

/** The passkeys that may bring the person's things back after one more prompt. */
export function unfinishedPasskeys(me: Me): readonly string[] {
  return me.restore?.isOn && !me.restore.isLocked ? untried(me, false) : [];
}

export function mayUnlockByPasskey(me: Me): boolean {
  return me.restore?.isLocked === true && untried(me, true).length > 0;
}

export function mayUnlock(me: Me): boolean {
  return mayUnlockByPasskey(me) || (me.restore?.isLocked === true && me.restore.paperKeyOpens);
}
