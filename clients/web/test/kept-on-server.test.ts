import t from 'tap';
import {
  emptiedBy,
  retentionChoices,
  retentionOf,
  setKept,
} from '../src/features/mailbox/kept-on-server.ts';

const STORED = [false, true].flatMap((mailbox) =>
  [false, true].map((backup) => ({ mailbox, backup })),
);
const OFFER = { fileBytesMax: 1, usedPercent: 0 };
const WITH_BACKUP = { ...OFFER, hasBackup: true } as const;
const poolWith = (stored: (typeof STORED)[number]) => ({
  id: 'p1',
  mailbox: { isOn: stored.mailbox, uploaded: {}, files: {} },
  backup: { isOn: stored.backup },
});

t.test(
  'every stored combination leads to every choice, and is asked about what that deletes',
  async (t) => {
    for (const before of STORED) {
      const now = retentionOf(poolWith(before));
      for (const next of retentionChoices(WITH_BACKUP, now)) {
        const stored = { ...before };
        const set = async (changes: Partial<typeof stored>) => {
          Object.assign(stored, changes);
          return { ok: true, value: undefined } as const;
        };
        const rockpool = {
          setMailbox: (_id: string, mailbox: boolean) => set({ mailbox }),
          setBackup: (_id: string, backup: boolean) =>
            set({ backup, ...(backup && { mailbox: true }) }),
        };
        await setKept(rockpool, poolWith(before), next);
        const lost = (['backup', 'mailbox'] as const).filter((box) => before[box] && !stored[box]);
        t.same(
          [retentionOf(poolWith(stored)), lost],
          [next, emptiedBy(now, next)],
          `${now} to ${next}`,
        );
      }
    }
  },
);

t.test('the choices are what the servers can do, and what is set now', async (t) => {
  t.same(retentionChoices(WITH_BACKUP), ['nothing', 'delivery', 'history']);
  t.same(retentionChoices(WITH_BACKUP, 'paused'), ['nothing', 'paused', 'delivery', 'history']);
  t.same(retentionChoices(OFFER), ['nothing', 'delivery']);
  t.same(retentionChoices(undefined, 'history'), ['nothing', 'history']);
  t.same(retentionChoices(WITH_BACKUP, 'history', true), ['paused', 'history']);
  t.same(retentionChoices(WITH_BACKUP, 'nothing', true), ['nothing', 'delivery']);
});
