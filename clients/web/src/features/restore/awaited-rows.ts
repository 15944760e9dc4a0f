import type { ClientView, Me, PoolView } from '@rockpool/client-core';

type Saved = NonNullable<Me['awaitedPools']>[number];

/** The row shows only the text and the time of its message. */
const UNKNOWN_ORIGIN = {
  id: '',
  kind: 'text',
  deviceId: '',
  mine: false,
  heldByOthers: 0,
  author: { userId: '', name: '', hue: 0 },
} as const;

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

function rowOf({ isChat, orderMs, newest, ...row }: Saved): PoolView {
  const partner = { userId: '', name: row.name, hue: row.hue };
  return {
    ...{ ...row, createdMs: orderMs, role: 'member', unread: 0, ignored: {} },
    ...{
      members: [],
      entries: newest ? [{ ...UNKNOWN_ORIGIN, ...newest }] : [],
      files: [],
      invites: [],
    },
    ...(isChat && { chat: { partner, state: 'open', replaces: [] } }),
  };
}
