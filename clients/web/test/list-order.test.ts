import t from 'tap';
import { inListOrder } from '../src/shell/rail/list-order.ts';

t.test('the pool with the newest entry comes first', async (t) => {
  const quiet = { entries: [{ kind: 'text', timeMs: 1 }] } as const;
  const busy = {
    entries: [
      { kind: 'joined', timeMs: 0 },
      { kind: 'file', timeMs: 3 },
    ],
  } as const;
  const renamed = {
    entries: [
      { kind: 'text', timeMs: 2 },
      { kind: 'renamed', timeMs: 9 },
    ],
  } as const;
  const empty = { entries: [], createdMs: 2.5 };
  t.strictSame(inListOrder([quiet, renamed, empty, busy]), [busy, empty, renamed, quiet]);
});

t.test(
  'pinned pools come first and archived ones last, however new their entries are',
  async (t) => {
    const pinned = { entries: [], createdMs: 1, listPlace: 'pinned' } as const;
    const usual = { entries: [], createdMs: 2 };
    const archived = { entries: [], createdMs: 3, listPlace: 'archived' } as const;
    t.strictSame(inListOrder([archived, usual, pinned]), [pinned, usual, archived]);
  },
);
