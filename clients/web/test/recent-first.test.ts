import t from 'tap';
import { recentFirst } from '../src/shell/rail/recent-first.ts';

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
  t.strictSame(recentFirst([quiet, renamed, empty, busy]), [busy, empty, renamed, quiet]);
});
