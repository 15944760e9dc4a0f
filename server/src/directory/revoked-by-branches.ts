// Applies the revocations in chain entries that are only collected so far. Those entries are not in the chain yet, but
// a stolen device must not stay connected until the grace period is over.

import { toHex, type UserState } from '@rockpool/protocol';
import type { BranchesRow } from './branch-rows.ts';

/** Maps the id (hex) of each signer that a collected chain entry revokes to that entry's seq. */
export function revokedByBranches(branches: BranchesRow | undefined): ReadonlyMap<string, number> {
  const revoked = new Map<string, number>();
  for (const { seq, revokes } of branches?.links ?? []) {
    for (const id of revokes) revoked.set(toHex(id), seq);
  }
  return revoked;
}

/**
 * Returns the user's state with the devices and passkeys revoked that collected chain entries revoke. The result must
 * not be used to validate chain entries.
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
