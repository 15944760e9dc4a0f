// After a restore, chain entries from clients wait beside the chain, in `branches`, until the grace period is over.
// This module applies their revocations at once, because a stolen device must not stay connected that long.

import { toHex, type UserState } from '@rockpool/protocol';
import type { BranchesRow } from './branch-rows.ts';

/** Maps the hex id of each revoked signer to the seq of the entry that revokes it. */
export function revokedByBranches(branches: BranchesRow | undefined): ReadonlyMap<string, number> {
  const revoked = new Map<string, number>();
  for (const { seq, revokes } of branches?.links ?? []) {
    for (const id of revokes) revoked.set(toHex(id), seq);
  }
  return revoked;
}

/**
 * Applies the revocations of devices and passkeys in `branches` to the user's state. The result must not be used to
 * validate chain entries.
 */
export function withoutRevoked(user: UserState, branches: BranchesRow | undefined): UserState {
  const revoked = revokedByBranches(branches);
  if (revoked.size === 0) return user;
  return {
    ...user,
    credentials: user.credentials.filter(({ id }) => !revoked.has(toHex(id))),
    devices: user.devices.map((device) => {
      const seq = revoked.get(toHex(device.id));
      return seq === undefined ? device : { ...device, ended: { seq, by: 'passkey' } };
    }),
  };
}
