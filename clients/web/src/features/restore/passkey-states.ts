// The data that is saved for restoring an account is encrypted with secrets from its passkeys (WebAuthn PRF). This
// module finds the passkeys that are worth prompting for, either to set them up or to decrypt the data.

import type { Me } from '@rockpool/client-core';

/**
 * Returns the passkeys that can decrypt the saved data if `hasOpener` is true, and otherwise those that cannot yet.
 * Passkeys that have recently returned no PRF secret on this device are left out.
 */
function promptablePasskeys({ passkeys, restore }: Me, hasOpener: boolean): readonly string[] {
  const { withoutOpener = [], withoutSecret = [] } = restore ?? {};
  return passkeys
    .map(({ passkeyId }) => passkeyId)
    .filter((id) => !withoutSecret.includes(id) && withoutOpener.includes(id) !== hasOpener);
}

/** Returns the passkeys that cannot decrypt the saved data yet, and for which a prompt could set that up. */
export function passkeysToSetUp(me: Me): readonly string[] {
  return me.restore?.isOn && !me.restore.isLocked ? promptablePasskeys(me, false) : [];
}

export function mayUnlockByPasskey(me: Me): boolean {
  return me.restore?.isLocked === true && promptablePasskeys(me, true).length > 0;
}

export function mayUnlock(me: Me): boolean {
  return mayUnlockByPasskey(me) || (me.restore?.isLocked === true && me.restore.paperKeyOpens);
}
