// Builds placeholder rows for the pools that a new device has not downloaded yet, from the account's saved pool list.

import type { ClientView, Me, PoolView } from '@rockpool/client-core';

type Saved = NonNullable<Me['awaitedPools']>[number];

/** Dummy fields that complete the entry for a pool's newest message. The row shows only its text and time. */
const DUMMY_ENTRY_FIELDS = {
  id: '',
  kind: 'text',
  deviceId: '',
  mine: false,
  heldByOthers: 0,
  author: { userId: '', name: '', hue: 0 },
} as const;

/** The rows are cached, because a new device publishes many views, and a row is rendered again whenever its object changes. */
const built = new WeakMap<Saved, PoolView>();

/** Returns the saved pools as `PoolView` objects, from which the list of pools renders its rows. */
export function awaitedRows({ me }: Pick<ClientView, 'me'>): readonly PoolView[] {
  return (me?.awaitedPools ?? []).map((saved) => {
    const row = built.get(saved) ?? rowOf(saved);
    built.set(saved, row);
    return row;
  });
}

function rowOf({ isChat, orderMs, newest, ...row }: Saved): PoolView {
  const partner = { userId: '', name: row.name, hue: row.hue };
  return {
    ...{ ...row, createdMs: orderMs, role: 'member', unread: 0, ignored: {} },
    ...{
      members: [],
      entries: newest ? [{ ...DUMMY_ENTRY_FIELDS, ...newest }] : [],
      files: [],
      invites: [],
    },
    ...(isChat && { chat: { partner, state: 'open', replaces: [] } }),
  };
}
