import type { Operation } from '@rockpool/storage';
import t from 'tap';
import type { Entry } from '../src/core/entry.ts';
import { applyCommands } from '../src/driver/apply-commands.ts';
import { encodeCommand } from '../src/format/command.ts';
import type { SlotRange } from '../src/format/group-records.ts';
import { KEY_KIND } from '../src/format/store-key.ts';
import { ClientTable } from '../src/sessions/client-table.ts';
import { counterMachine } from '../testing/counter-machine.ts';

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
const kindOf = ({ key }: Operation): number | undefined => key[0];

/** The log entries of one session, and the client table that belongs to them. */
function logOf(count: number) {
  const sessions = new ClientTable(1, []);
  sessions.open(new Uint8Array(16), 1);
  const entries = Array.from({ length: count }, (_, at): Entry => {
    const sequence = at + 1;
    const command = encodeCommand({ slot: 3, session: 1, sequence, oldest: 1, body: bytes('x') });
    const head = { group: 1, index: at + 2, term: 1, checksum: 0, kind: 'command' } as const;
    return { ...head, ruleVersion: 1, tableEpoch: 1, entryTimeMs: 5, command };
  });
  return { sessions, entries };
}

t.test('[STO-10] a command for a slot of another group changes nothing', async (t) => {
  const apply = (ranges: readonly SlotRange[]) => {
    const { sessions, entries } = logOf(1);
    return applyCommands(entries, {
      machine: counterMachine,
      newestClusterVersion: 1,
      slots: { epoch: 1, ranges },
      meta: undefined,
      sessions,
      getMany: async (keys) => keys.map(() => undefined),
    });
  };
  const foreign = await apply([{ first: 4, last: 65_535 }]);
  t.same(foreign.operations.map(kindOf), [KEY_KIND.session], 'only the session is updated');
  t.match(foreign.entries, [{ outcome: { kind: 'wrongShard' }, events: [] }]);
  const own = await apply([{ first: 3, last: 3 }]);
  t.same(own.operations.map(kindOf), [KEY_KIND.row, KEY_KIND.session]);
  t.match(own.entries, [{ outcome: { kind: 'applied' } }]);
});

t.test('commands of one page see the writes of earlier ones', async (t) => {
  const { sessions, entries } = logOf(3);
  const page = await applyCommands(entries, {
    machine: counterMachine,
    newestClusterVersion: 1,
    slots: { epoch: 1, ranges: [{ first: 0, last: 9 }] },
    meta: undefined,
    sessions,
    getMany: async (keys) => keys.map(() => new Uint8Array([0, 0, 0, 5])),
  });
  const replies = page.entries.map(({ outcome }) => outcome.kind === 'applied' && outcome.reply[3]);
  t.same(replies, [6, 7, 8]);
  const rows = page.operations.filter((operation) => kindOf(operation) === KEY_KIND.session);
  t.equal(rows.length, 1, 'a session is written once for all of them');
});
