import type { KeyValue, Operation } from '@rockpool/storage';
import fc from 'fast-check';
import t from 'tap';
import {
  decodeNodeCommand,
  encodeNodeCommand,
  type NodeCommand,
} from '../src/meta/node-commands.ts';
import {
  decodeNodeOutcome,
  encodeNodeOutcome,
  NODE_OUTCOMES,
  NODES_MAX,
  NodeList,
} from '../src/meta/node-list.ts';
import { firstRows } from '../src/node/init-cluster.ts';
import type { NewNode } from '../src/ports.ts';
import { roundTrip } from '../testing/round-trip.ts';

const nodeOf = (at: number): NewNode => {
  const hex = at.toString(16).padStart(2, '0');
  const id = hex.repeat(16);
  return { id, name: `n${at}`, peerAddress: 'h:1', fingerprint: hex.repeat(32), incarnation: id };
};
const idOf = (at: number): string => nodeOf(at).id;

/** A list that is always reloaded from the rows that its changes have written. */
class StoredList {
  readonly #rows = new Map<string, KeyValue>();
  list: NodeList;

  constructor(count: number) {
    const nodes = Array.from({ length: count }, (_, at) => nodeOf(at + 1));
    this.#write(firstRows(nodes, 1).filter(({ key }) => key[0] === 0x22));
    this.list = new NodeList([...this.#rows.values()]);
  }

  apply(command: NodeCommand): string {
    const decoded = decodeNodeCommand(encodeNodeCommand(command));
    const { outcome, operations } = this.list.apply(decoded ?? command);
    this.#write(operations);
    this.list = new NodeList([...this.#rows.values()]);
    return outcome;
  }

  #write(operations: readonly Operation[]): void {
    for (const { key, payload } of operations) {
      const name = Buffer.from(key).toString('hex');
      if (payload === null) this.#rows.delete(name);
      else this.#rows.set(name, [key.subarray(5), payload]);
    }
  }
}

t.test('[STO-13] a node joins, is leaving, and has left for good', (t) => {
  const stored = new StoredList(3);
  t.equal(stored.apply({ kind: 'add', node: nodeOf(4) }), 'done');
  t.equal(stored.apply({ kind: 'add', node: nodeOf(4) }), 'unchanged', 'asked twice');
  t.equal(stored.list.byFingerprint(nodeOf(4).fingerprint)?.id, idOf(4));
  t.equal(stored.apply({ kind: 'endDeparture', id: idOf(4) }), 'notLeaving');
  t.equal(stored.apply({ kind: 'beginDeparture', id: idOf(4) }), 'done');
  t.equal(stored.apply({ kind: 'beginDeparture', id: idOf(4) }), 'unchanged');
  t.same(stored.list.staying, [1, 2, 3].map(idOf));
  t.equal(stored.list.nodes.length, 4, 'a leaving node stays in the list until it has left');
  t.equal(stored.apply({ kind: 'endDeparture', id: idOf(4) }), 'done');
  t.equal(stored.apply({ kind: 'endDeparture', id: idOf(4) }), 'unchanged');
  t.equal(stored.list.node(idOf(4)), undefined);
  t.ok(stored.list.isDeparting(idOf(4)));
  t.equal(stored.apply({ kind: 'add', node: nodeOf(4) }), 'hasLeft');
  const sameKey = { ...nodeOf(5), fingerprint: nodeOf(4).fingerprint };
  t.equal(
    stored.apply({ kind: 'add', node: sameKey }),
    'hasLeft',
    'its key is not accepted again either',
  );
  t.end();
});

t.test('[STO-13] one command replaces a node by another, completely or not at all', (t) => {
  const stored = new StoredList(3);
  const taken = { ...nodeOf(4), name: 'n1' };
  t.equal(stored.apply({ kind: 'replace', node: taken, former: idOf(2) }), 'nameTaken');
  t.same(stored.list.staying, [1, 2, 3].map(idOf));
  t.equal(stored.apply({ kind: 'replace', node: nodeOf(4), former: idOf(9) }), 'unknown');
  t.equal(stored.apply({ kind: 'replace', node: nodeOf(4), former: idOf(2) }), 'done');
  t.same(stored.list.staying, [1, 3, 4].map(idOf));
  t.equal(stored.apply({ kind: 'replace', node: nodeOf(4), former: idOf(2) }), 'unchanged');
  t.end();
});

t.test('[STO-13] invalid changes are refused', (t) => {
  const stored = new StoredList(1);
  t.equal(stored.apply({ kind: 'beginDeparture', id: idOf(1) }), 'last');
  t.equal(stored.apply({ kind: 'beginDeparture', id: idOf(2) }), 'unknown');
  t.equal(stored.apply({ kind: 'add', node: { ...nodeOf(1), name: 'x' } }), 'keyTaken');
  t.equal(
    stored.apply({ kind: 'add', node: { ...nodeOf(2), fingerprint: nodeOf(1).fingerprint } }),
    'keyTaken',
  );
  for (let at = 2; at <= NODES_MAX; at += 1) stored.apply({ kind: 'add', node: nodeOf(at) });
  t.equal(stored.apply({ kind: 'add', node: nodeOf(99) }), 'tooMany');
  t.end();
});

t.test('[STO-13] commands about nodes survive a round trip, and no bytes make them throw', (t) => {
  const ids = fc.integer({ min: 1, max: 9 });
  const nodes = ids.map(nodeOf);
  const keys = nodes.map(({ fingerprint }) => fingerprint);
  const commands: fc.Arbitrary<NodeCommand> = fc.oneof(
    fc.record({
      kind: fc.constant('updateAddress'),
      id: ids.map(idOf),
      peerAddress: fc.constantFrom('h:1', '[::1]:65535'),
    }),
    fc.record({
      kind: fc.constant('renewKey'),
      id: ids.map(idOf),
      former: keys,
      fingerprint: keys,
    }),
    fc.record({ kind: fc.constant('add'), node: nodes }),
    fc.record({ kind: fc.constantFrom('beginDeparture', 'endDeparture'), id: ids.map(idOf) }),
    fc.record({ kind: fc.constant('replace'), node: nodes, former: ids.map(idOf) }),
  );
  roundTrip(t, commands, encodeNodeCommand, decodeNodeCommand);
  roundTrip(t, fc.constantFrom(...NODE_OUTCOMES), encodeNodeOutcome, decodeNodeOutcome);
  t.end();
});

t.test('[STO-13] a new key replaces only the key that it names', async (t) => {
  const stored = new StoredList(3);
  const renew = (node: number, from: number, to: number) => {
    const keys = { former: nodeOf(from).fingerprint, fingerprint: nodeOf(to).fingerprint };
    return stored.apply({ kind: 'renewKey', id: idOf(node), ...keys });
  };
  t.same([renew(1, 1, 7), renew(1, 7, 8), renew(1, 1, 7)], ['done', 'done', 'unchanged']);
  t.same([renew(2, 2, 8), renew(4, 4, 9)], ['keyTaken', 'unknown']);
  t.equal(stored.list.node(idOf(1))?.fingerprint, nodeOf(8).fingerprint);
});
