// Decides for which of the person's passkeys a prompt on this device could set up or unlock the restore.

import type { Me } from '@rockpool/client-core';

/**
 * Returns the passkeys that have not failed on this device. `hasOpener` selects those that can already decrypt the
 * saved data, or those that cannot yet.
 */
function untried({ passkeys, restore }: Me, hasOpener: boolean): readonly string[] {
  const { withoutOpener = [], withoutSecret = [] } = restore ?? {};
  return passkeys
    .map(({ passkeyId }) => passkeyId)
    .filter((id) => !withoutSecret.includes(id) && withoutOpener.includes(id) !== hasOpener);
}

/** Returns the passkeys that may be able to restore the person's data after one more prompt. */
export function unfinishedPasskeys(me: Me): readonly string[] {
  return me.restore?.isOn && !me.restore.isLocked ? untried(me, false) : [];
}

export function mayUnlockByPasskey(me: Me): boolean {
  return me.restore?.isLocked === true && untried(me, true).length > 0;
}

export function mayUnlock(me: Me): boolean {
  return mayUnlockByPasskey(me) || (me.restore?.isLocked === true && me.restore.paperKeyOpens);
}
