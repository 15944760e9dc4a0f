// The nodes that members introduce to each other.

import t from 'tap';
import type { MemberNode } from '../src/meta/meta-records.ts';
import { NODES_MAX, NodeList } from '../src/meta/node-list.ts';
import { decodeIntroduction, encodeIntroduction, KnownNodes } from '../src/peer/introductions.ts';

function nodeOf(number: number): MemberNode {
  const byte = number.toString(16).padStart(2, '0');
  const [id, fingerprint] = [byte.repeat(16), byte.repeat(32)];
  return { id, name: `n${number}`, peerAddress: `n${number}:7000`, fingerprint, incarnation: id };
}

const nodesOf = (count: number) => Array.from({ length: count }, (_, at) => nodeOf(at + 1));
const [one, two, three] = [nodeOf(1), nodeOf(2), nodeOf(3)];

function listOf(...nodes: readonly MemberNode[]): NodeList {
  const list = new NodeList([]);
  for (const node of nodes) list.apply({ kind: 'add', node });
  return list;
}

t.test('[PEER-15] an introduction has a version and a limit', async (t) => {
  const bytes = encodeIntroduction([one, two]);
  t.same(decodeIntroduction(bytes), [one, two]);
  t.equal(decodeIntroduction(Uint8Array.of(2, 9)), 'newer');
  t.equal(decodeIntroduction(Uint8Array.of(...bytes, 0)), 'damaged');
  for (let length = 0; length < bytes.length; length += 1)
    t.equal(decodeIntroduction(bytes.subarray(0, length)), 'damaged');
  t.equal(decodeIntroduction(encodeIntroduction(nodesOf(NODES_MAX + 1))), 'damaged');
});

t.test('[PEER-15] an introduced node is known until the list names it', async (t) => {
  const list = listOf(one);
  const known = new KnownNodes(list);
  known.introduce([one, two, three], one.id);
  t.same(known.all(), [one, two, three]);
  t.same([known.byId(two.id), known.byFingerprint(three.fingerprint)], [two, three]);
  list.apply({ kind: 'add', node: two });
  t.same(known.settle(), [two.id]);
  t.same(known.all(), [one, two, three]);
});

t.test(
  '[PEER-15] an older list brings back neither an old key nor a node that has left',
  async (t) => {
    const list = listOf(one, two);
    const renewed = { ...one, fingerprint: three.fingerprint };
    list.apply({ kind: 'renewKey', ...renewed, former: one.fingerprint });
    list.apply({ kind: 'beginDeparture', id: two.id });
    list.apply({ kind: 'endDeparture', id: two.id });
    const known = new KnownNodes(list);
    known.introduce([one, two], one.id);
    t.same(known.all(), [renewed]);
    t.equal(known.byFingerprint(one.fingerprint), undefined);
  },
);

t.test('[PEER-15] only the newest introduced nodes are kept', async (t) => {
  const known = new KnownNodes(listOf());
  known.introduce(nodesOf(NODES_MAX), one.id);
  known.introduce([nodeOf(200)], one.id);
  t.same(known.all(), [...nodesOf(NODES_MAX).slice(1), nodeOf(200)]);
});

t.test('[PEER-15] what a node has introduced is forgotten once it has left', async (t) => {
  const list = listOf(one, two);
  const known = new KnownNodes(list);
  known.introduce([three], two.id);
  known.introduce([nodeOf(4)], three.id);
  list.apply({ kind: 'beginDeparture', id: two.id });
  t.same(known.settle(), []);
  list.apply({ kind: 'endDeparture', id: two.id });
  known.settle();
  t.same(known.all(), [one]);
});
