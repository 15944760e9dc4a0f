import type { ClientView, Me, PoolView } from '@rockpool/client-core';

type Saved = NonNullable<Me['awaitedPools']>[number];

/** A new device publishes many views, and a row is drawn again whenever it is another object. */
const built = new WeakMap<Saved, PoolView>();

/** The saved list of a new device, in the form that rows are drawn from. */
export function awaitedRows({ me }: Pick<ClientView, 'me'>): readonly PoolView[] {
  return (me?.awaitedPools ?? []).map((saved) => {
    const row = built.get(saved) ?? rowOf(saved);
    built.set(saved, row);
    return row;
  });
}

function rowOf({ isChat, orderMs, ...row }: Saved): PoolView {
  const partner = { userId: '', name: row.name, hue: row.hue };
  return {
    ...{ ...row, createdMs: orderMs, role: 'member', unread: 0, ignored: {} },
    ...{ members: [], entries: [], files: [], invites: [] },
    ...(isChat && { chat: { partner, state: 'open', replaces: [] } }),
  };
}
