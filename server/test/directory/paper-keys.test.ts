import { type Bytes, NO_PAPER_KEY, paperKeyHash, paperProofBytes } from '@rockpool/protocol';
import {
  createTestKey,
  createTestPerson,
  type TestKey,
  type TestPerson,
  verifyChecks,
} from '@rockpool/protocol/testing';
import fc from 'fast-check';
import t from 'tap';
import type { CommandContext } from '../../src/commands/command-context.ts';
import { DirectoryView } from '../../src/commands/directory-view.ts';
import { userByPaperKey } from '../../src/directory/queries.ts';
import { handleRecover } from '../../src/ws/handlers/ceremonies.ts';
import type { GatewayContext } from '../../src/ws/handlers/gateway-context.ts';
import type { Session } from '../../src/ws/session.ts';
import { NEW_SESSION } from '../../src/ws/session-state.ts';
import type { MemoryCluster } from './memory-cluster.ts';
import { codeOf, NOW, RestoredCluster } from './restored-cluster.ts';

const REALM = new Uint8Array(32);
const NODE = new Uint8Array(16);
const NONCE = new Uint8Array(32);
const ORIGIN = 'https://pool.example';

const person = () => createTestPerson({ nowMs: NOW });
const append = (cluster: MemoryCluster, { ref }: TestPerson, envelope: Bytes) =>
  codeOf(cluster.apply(ref[0], { kind: 'appendUserLink', ref, envelope }));
const ownerOf = async (cluster: MemoryCluster, paper: TestKey) =>
  (await userByPaperKey(cluster, paperKeyHash(paper.point)))?.ref;

/** Appends the chain entry to the cluster and to the person's own copy. */
function change(cluster: MemoryCluster, by: TestPerson, envelope: Bytes): void {
  const code = append(cluster, by, envelope);
  if (code !== 'ok') throw new Error(code);
  by.append(envelope);
}

/** Sends `recover` to a node with this state, and returns the answer's type or code. */
async function recover(cluster: MemoryCluster, paper: TestKey, signer = paper): Promise<string> {
  const nowMs = () => cluster.timeMs;
  // The handler uses only these parts of a node.
  const node = cluster as unknown as CommandContext['cluster'];
  const view = new DirectoryView(node, nowMs);
  const commands = { cluster: node, view, realm: REALM, verify: verifyChecks, nowMs };
  const context = { commands, nodeId: NODE } as unknown as GatewayContext;
  const from = { origin: ORIGIN, nonce: NONCE };
  const session = { state: NEW_SESSION, from } as unknown as Session;
  const expiry = nowMs() + 60_000;
  const proof = { realm: REALM, node: NODE, origin: ORIGIN, nonce: NONCE };
  const sig = signer.sign(paperProofBytes({ ...proof, paper: paper.point, expiry }));
  const frame = { type: 'recover', re: 1, key: paper.point, expiry, sig } as const;
  const answer = await handleRecover(context, session, frame);
  return 'type' in answer ? answer.type : answer.code;
}

t.test('[DIR-31] a paper key leads to the account that has it now', async (t) => {
  const papers = [createTestKey(), createTestKey(), createTestKey()];
  const steps = fc.array(fc.tuple(fc.nat(1), fc.nat(papers.length)), { maxLength: 12 });
  await fc.assert(
    fc.asyncProperty(steps, async (changes) => {
      const cluster = new RestoredCluster();
      const people = [person(), person()] as const;
      for (const each of people) cluster.loadUser(each);
      for (const [who, which] of changes) {
        const by = people[who] ?? people[0];
        const paper = papers[which];
        // Two accounts with one paper key would be a mistake of its owner.
        if (paper && people.some((other) => other !== by && holds(other, paper))) continue;
        change(cluster, by, by.change(paper ? { paper } : { recovery: NO_PAPER_KEY }));
      }
      const expected = papers.map((paper) => people.find((each) => holds(each, paper))?.ref);
      const found = await Promise.all(papers.map((paper) => ownerOf(cluster, paper)));
      return (
        found.every((ref, at) => ref?.[1].join() === expected[at]?.[1].join()) &&
        cluster.count('k') === expected.filter((ref) => ref !== undefined).length
      );
    }),
    { numRuns: 30 },
  );
  t.pass();
});

function holds({ state }: TestPerson, paper: TestKey): boolean {
  return state.recovery?.join() === paperKeyHash(paper.point).join();
}

t.test('[DIR-31] a closed or deleted account has no paper key', async (t) => {
  const cluster = new RestoredCluster();
  const [anna, ben] = [person(), person()];
  cluster.loadUser(anna);
  change(cluster, anna, anna.change({ paper: createTestKey() }));
  t.equal(cluster.count('k'), 1);
  const everything = {
    passkeys: [anna.passkey.credential.id],
    devices: [anna.device.id],
    recovery: NO_PAPER_KEY,
  };
  change(cluster, anna, anna.change(everything));
  t.equal(cluster.count('k'), 0);
  const admittedBy = { by: 'pool', pool: [7, new Uint8Array(32)] } as const;
  cluster.apply(ben.ref[0], { kind: 'putUserGenesis', envelope: ben.genesis, admittedBy });
  change(cluster, ben, ben.change({ paper: createTestKey() }));
  t.equal(cluster.count('k'), 1);
  cluster.timeMs += 2 * 3_600_000;
  t.equal(codeOf(cluster.apply(ben.ref[0], { kind: 'dropPending', user: ben.ref })), 'ok');
  t.equal(cluster.count('k'), 0);
});

t.test('[DIR-31] who copies the hash of a paper key neither gets it nor removes it', async (t) => {
  const cluster = new RestoredCluster();
  const anna = person();
  const paper = createTestKey();
  cluster.loadUser(anna);
  change(cluster, anna, anna.change({ paper }));
  const thief = createTestPerson({ nowMs: NOW, recovery: paperKeyHash(paper.point) });
  cluster.loadUser(thief);
  t.same(await ownerOf(cluster, paper), anna.ref);
  change(cluster, thief, thief.change({ recovery: NO_PAPER_KEY }));
  t.same(await ownerOf(cluster, paper), anna.ref);
});

t.test(
  '[DIR-31] a paper key that a restore has lost comes back with its chain entry',
  async (t) => {
    const anna = person();
    const [lost, older] = [createTestKey(), createTestKey()];
    anna.append(anna.change({ paper: older }));
    anna.append(anna.change({ paper: lost }), NOW + 1);
    const cluster = new RestoredCluster();
    cluster.loadUser(anna, 2);
    t.same(await ownerOf(cluster, older), anna.ref);
    cluster.startGracePeriod();
    t.same(cluster.offerUserChainEntries(anna, 1), ['ok']);
    t.equal(await recover(cluster, older), 'AUTH_PAPER_KEY', 'replaced at once');
    cluster.endGracePeriod();
    t.equal(await cluster.settle(anna.ref), 'ok');
    t.same(await ownerOf(cluster, lost), anna.ref);
    t.equal(await ownerOf(cluster, older), undefined);
    t.equal(cluster.count('k'), 1);
  },
);

t.test('[AUTH-9] [WS-8] only who has the paper key gets the chain', async (t) => {
  const cluster = new RestoredCluster();
  const anna = person();
  const paper = createTestKey();
  cluster.loadUser(anna);
  change(cluster, anna, anna.change({ paper }));
  t.equal(await recover(cluster, paper), 'chain');
  t.equal(await recover(cluster, paper, createTestKey()), 'AUTH_PROOF', 'copied from the chain');
  t.equal(await recover(cluster, createTestKey()), 'AUTH_PAPER_KEY');
  cluster.apply(anna.ref[0], { kind: 'suspendAccount', user: anna.ref, suspended: 1 });
  t.equal(await recover(cluster, paper), 'AUTH_SUSPENDED');
});

t.test('[AUTH-9] a replaced paper key is refused by a node that lags behind', async (t) => {
  const cluster = new RestoredCluster();
  const anna = person();
  const found = createTestKey();
  cluster.loadUser(anna);
  change(cluster, anna, anna.change({ paper: found }));
  const replacing = anna.change({ paper: createTestKey() });
  cluster.barrier = async () => void append(cluster, anna, replacing);
  t.equal(await recover(cluster, found), 'AUTH_PAPER_KEY');
});
