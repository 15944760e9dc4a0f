import type { KeyValue } from '@rockpool/storage';
import t from 'tap';
import { applyCommands } from '../src/driver/apply-commands.ts';
import { encodeCommand, openSession } from '../src/format/command.ts';
import { clusterRowKey } from '../src/meta/meta-records.ts';
import { MetaState } from '../src/meta/meta-state.ts';
import { encodeNodeCommand } from '../src/meta/node-commands.ts';
import { voterTargetRow } from '../src/meta/voter-target.ts';
import { firstRows } from '../src/node/init-cluster.ts';
import { META } from '../src/ports.ts';
import { ClientTable } from '../src/sessions/client-table.ts';
import { counterMachine } from '../testing/counter-machine.ts';

const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));

const NODE = {
  id: '0a'.repeat(16),
  name: '1',
  peerAddress: 'host:1',
  fingerprint: '0c'.repeat(32),
  incarnation: '0d'.repeat(16),
};

function clusterRows(clusterVersion: number): KeyValue[] {
  const rows = firstRows([NODE], 2, clusterVersion).filter(({ key }) => key[0] === 0x22);
  return rows.map(({ key, payload }) => [key.subarray(5), payload!]);
}

t.test('[STO-11] the cluster version rises and never sinks', (t) => {
  const meta = new MetaState(clusterRows(1), 3);
  const heard: number[] = [];
  meta.onClusterVersionChanged(() => heard.push(meta.clusterVersion));
  t.same(meta.raise(1), []);
  t.same(meta.raise(2), [{ key: clusterRowKey(3), payload: new Uint8Array([0, 2]) }]);
  t.same(meta.raise(1), []);
  t.equal(meta.clusterVersion, 2);
  meta.restore(clusterRows(2));
  meta.restore(clusterRows(3));
  t.same(heard, [2, 3]);
  t.end();
});

t.test('[STO-27] the stored number of voters keeps its bytes, and damage is refused', (t) => {
  const open = (...payload: number[]) =>
    new MetaState([...clusterRows(3), [Uint8Array.of(0x11), Uint8Array.from(payload)]], 3);
  t.same(voterTargetRow(5), { key: clusterRowKey(0x11), payload: Uint8Array.of(5) });
  t.same([open(3).voterTarget, open(5).voterTarget], [3, 5]);
  for (const payload of [[], [4], [5, 0]]) t.throws(() => open(...payload), { code: 'STORE_HOLE' });
  t.end();
});

t.test('[STO-11] a node refuses only a cluster of a higher version than its own', (t) => {
  t.equal(new MetaState(clusterRows(1), 2).clusterVersion, 1);
  t.equal(new MetaState(clusterRows(2), 2).clusterVersion, 2);
  t.throws(() => new MetaState(clusterRows(3), 2), { code: 'FEATURE_LEVEL' });
  const meta = new MetaState(clusterRows(2), 2);
  t.throws(() => meta.restore(clusterRows(3)), { code: 'FEATURE_LEVEL' }, 'nor its snapshot');
  t.end();
});

t.test(
  '[STO-11] a command of the application in the meta group raises the cluster version',
  async (t) => {
    const meta = new MetaState(clusterRows(1), 2);
    const sessions = new ClientTable(0, []);
    const ports = {
      machine: counterMachine,
      newestClusterVersion: 2,
      slots: { epoch: 1, ranges: [] },
      meta,
      sessions,
      getMany: async () => [undefined],
    };
    const entry = { group: 0, term: 1, checksum: 0, entryTimeMs: 0, tableEpoch: 1 };
    const commandOf = (sequence: number) =>
      encodeCommand({ slot: META, session: 1, sequence, oldest: 1, body: new Uint8Array(0) });
    const opening = encodeCommand(openSession(new Uint8Array(16)));
    const entries = [opening, commandOf(1), commandOf(2)].map((command, at) => {
      return {
        ...entry,
        kind: 'command' as const,
        index: at + 1,
        ruleVersion: at === 0 ? 1 : at,
        command,
      };
    });
    await applyCommands(entries.slice(0, 2), ports);
    t.equal(meta.clusterVersion, 1);
    const { operations } = await applyCommands(entries.slice(2), ports);
    t.equal(meta.clusterVersion, 2);
    t.match(
      operations.find(({ key }) => key[0] === 0x22),
      { payload: new Uint8Array([0, 2]) },
    );
    const newer = [{ ...entries[2]!, index: 4, ruleVersion: 3 }];
    await t.rejects(applyCommands(newer, ports), { code: 'FEATURE_LEVEL' }, 'an unknown level');
    t.equal(meta.clusterVersion, 2);
  },
);

t.test('[STO-13] the address of a moved node changes, and no other', (t) => {
  const ids = ['0a'.repeat(16), '0b'.repeat(16), '0f'.repeat(16)];
  const rows = firstRows(
    ids.map((id, at) => ({
      id,
      name: String(at),
      peerAddress: 'host:1',
      fingerprint: '0c'.repeat(32),
      incarnation: '0d'.repeat(16),
    })),
    2,
  );
  const clusterRows = rows.filter(({ key }) => key[0] === 0x22);
  const meta = new MetaState(clusterRows.map(({ key, payload }) => [key.subarray(5), payload!]));
  const moved = (id: string, peerAddress: string) =>
    encodeNodeCommand({ kind: 'updateAddress', id, peerAddress });
  t.equal(meta.apply(moved(ids[0]!, 'host:2')).operations.length, 1);
  t.same(
    meta.nodes.map((node) => node.peerAddress),
    ['host:2', 'host:1', 'host:1'],
  );
  const spoilt = moved(ids[0]!, 'host:3');
  spoilt[spoilt.length - 1] = 0xff;
  t.equal(meta.apply(spoilt).outcome, 'unreadable', 'an address that is no text');
  t.equal(meta.apply(bytes('?')).outcome, 'unreadable');
  t.equal(meta.apply(moved('0e'.repeat(16), 'host:2')).outcome, 'unknown');
  t.equal(meta.groupOf(0x7fff), 1);
  t.equal(meta.groupOf(0x8000), 2);
  t.equal(meta.groupOf(-1), 0);
  const nodeRow = clusterRows.findIndex(({ key }) => key[5] === 1);
  const without = clusterRows.filter(({ key }) => key[5] !== 1);
  const restored = (stored: typeof clusterRows) =>
    new MetaState(stored.map(({ key, payload }) => [key.subarray(5), payload!]));
  t.throws(() => restored(without), { code: 'STORE_HOLE' }, 'an empty list of nodes is refused');
  const unreadable = clusterRows.map((row, at) =>
    at === nodeRow ? { ...row, payload: bytes('?') } : row,
  );
  t.throws(() => restored(unreadable), { code: 'STORE_HOLE' });
  t.end();
});
