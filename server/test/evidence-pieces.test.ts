// Accounts whose chain entries are too many for one command.

import type { Cluster } from '@rockpool/cluster';
import { type Bytes, EVIDENCE_BYTES_MAX, type StoredChainEntry } from '@rockpool/protocol';
import {
  createTestKey,
  createTestPerson,
  createTestPool,
  type TestPerson,
  verifyChecks,
} from '@rockpool/protocol/testing';
import t from 'tap';
import { appendChainEntry } from '../src/commands/append-chain-entry.ts';
import { DirectoryView } from '../src/commands/directory-view.ts';
import { lateOffer } from '../src/commands/late-offer.ts';
import { offerChainEntries } from '../src/commands/offer-chain-entries.ts';
import { memberEvidence } from '../src/directory/queries.ts';
import { codeOf, NOW, RestoredCluster } from './directory/restored-cluster.ts';

/** Each sign-in is followed by its sign-out, because an account has only 32 devices at a time. */
function signIn(person: TestPerson, times: number): TestPerson {
  for (let count = 0; count < times; count++) {
    const { envelope, device } = person.deviceAdd();
    person.append(envelope);
    person.append(person.change({ devices: [device.id] }, device));
  }
  return person;
}

const LONG = signIn(createTestPerson({ nowMs: NOW }), 110);

/** Anna's pool has an open invite, and has never seen Ben's long account. */
function invited() {
  const directory = new RestoredCluster();
  const [anna, ben] = [createTestPerson({ nowMs: NOW }), LONG.fork()];
  const pool = createTestPool(anna, { nowMs: NOW });
  const invite = pool.invite(anna);
  pool.append(invite.envelope, anna);
  for (const person of [anna, ben]) directory.loadUser(person);
  directory.loadPool(pool, [anna]);
  const cluster = directory as unknown as Cluster;
  const nowMs = () => directory.timeMs;
  const context = {
    cluster,
    view: new DirectoryView(cluster, nowMs),
    party: { rpId: 'pool.example', origins: ['https://pool.example'] },
    realm: new Uint8Array(32),
    verify: verifyChecks,
    nowMs,
    committed: () => {},
  };
  const append = async (envelope: Bytes, ref = pool.ref) => {
    const frame = { type: 'statement', re: 1, chain: 'pool', ref, envelope } as const;
    const done = await appendChainEntry(context, ben.ref, frame);
    return done.ok ? 'ok' : done.code;
  };
  const frameOf = (envelope: Bytes, evidence: readonly StoredChainEntry[] = []) => {
    const place = { chain: 'pool', ref: pool.ref, parent: pool.head[1] } as const;
    return { type: 'offer' as const, re: 1, ...place, links: [{ envelope, time: NOW }], evidence };
  };
  const offer = async (frame: Parameters<typeof offerChainEntries>[1]) => {
    const done = await offerChainEntries(context, frame);
    return done.ok ? 'ok' : done.code;
  };
  const piece = (envelope: Bytes, evidence = ben.links.slice(0, 40), ref = pool.ref) =>
    codeOf(directory.apply(ref[0], { kind: 'addEvidence', ref, envelope, evidence }));
  const kept = () => memberEvidence(directory, pool.ref, ben.ref);
  const join = pool.join(ben, invite);
  const steps = { append, frameOf, offer, piece, kept };
  return { directory, context, anna, ben, pool, invite, join, ...steps };
}

t.test('[CMD-4] a long account joins, makes a pool, and invites after more sign-ins', async (t) => {
  const { directory, ben, join, append, kept } = invited();
  t.ok(ben.state.chainBytes > 2 * EVIDENCE_BYTES_MAX);
  t.same([await append(join), await append(join)], ['ok', 'ok']);
  t.same(await kept(), ben.state);
  const own = createTestPool(ben, { nowMs: NOW });
  t.equal(await append(own.genesis, own.ref), 'ok');
  for (const { envelope } of signIn(ben, 70).links.slice(LONG.links.length))
    directory.apply(ben.ref[0], { kind: 'appendUserLink', ref: ben.ref, envelope });
  t.equal(await append(own.invite(ben).envelope, own.ref), 'ok');
  t.same(await memberEvidence(directory, own.ref, ben.ref), ben.state);
});

t.test('[CMD-4] no piece reaches the log for a chain entry that would be refused', async (t) => {
  const { directory, anna, ben, pool, invite, join, append } = invited();
  const { length } = directory.log;
  t.equal(await append(pool.join(ben, { ...invite, key: createTestKey() })), 'CHAIN_SIGNATURE');
  t.equal(await append(pool.invite(ben).envelope), 'CHAIN_AUTHORITY');
  t.equal(await append(pool.join(ben, invite, anna.device)), 'CHAIN_AUTHORITY');
  directory.clusterVersion = 3;
  t.equal(await append(join), 'CHAIN_LEVEL');
  directory.clusterVersion = 4;
  t.equal(directory.log.length, length);
  pool.append(pool.invite(anna).envelope, anna);
  t.equal(await append(pool.join(ben, invite)), 'CHAIN_CONFLICT');
  const { envelope } = ben.deviceAdd();
  directory.apply(ben.ref[0], { kind: 'appendUserLink', ref: ben.ref, envelope });
  t.equal(await append(join), 'CHAIN_STALE');
  t.equal(directory.log.length, length + 1);
});

t.test('[DIR-34] each replica judges a piece, whatever the node has checked', async (t) => {
  const { directory, anna, ben, pool, invite, join, piece, kept } = invited();
  const before = directory.dump();
  const [genesis, second] = ben.links as [StoredChainEntry, StoredChainEntry];
  const forged = second.envelope.slice();
  forged[Buffer.from(forged).indexOf('own') + 9]! ^= 1;
  t.equal(piece(join, [genesis, { ...second, envelope: forged }]), 'CHAIN_SIGNATURE');
  t.equal(piece(join, ben.links.slice(1, 9)), 'CHAIN_STALE');
  t.equal(piece(join, [...anna.links]), 'CHAIN_AUTHORITY');
  t.equal(piece(pool.join(ben, { ...invite, key: createTestKey() })), 'CHAIN_SIGNATURE');
  t.equal(piece(pool.invite(ben).envelope), 'CHAIN_AUTHORITY');
  t.equal(piece(join, undefined, createTestPool(anna).ref), 'CHAIN_MALFORMED');
  t.equal(piece(pool.genesis, [...anna.links]), 'CHAIN_CONFLICT');
  const beyond = signIn(anna.fork(), 1).links.slice();
  t.equal(piece(pool.invite(anna).envelope, beyond), 'CHAIN_STALE');
  directory.clusterVersion = 3;
  t.equal(piece(join), 'CHAIN_LEVEL');
  t.same(directory.dump(), before);
  directory.clusterVersion = 4;
  t.same([piece(join), piece(join), piece(join, [genesis])], ['ok', 'ok', 'ok']);
  t.equal((await kept())?.seq, 39);
});

t.test('[GW-15] the lost join and the lost pool of a long account come back', async (t) => {
  const { directory, ben, pool, invite, frameOf, offer, kept } = invited();
  const { envelope, device } = ben.deviceAdd();
  ben.append(envelope);
  const lost = ben.links.slice(-30);
  directory.startGracePeriod();
  const { length } = directory.log;
  const forged = pool.join(ben, { ...invite, key: createTestKey() }, device);
  t.equal(await offer(frameOf(forged, lost)), 'CHAIN_SIGNATURE');
  t.equal(directory.log.length, length);
  const frame = frameOf(pool.join(ben, invite, device), lost);
  t.same([await offer(frame), await offer(frame)], ['ok', 'ok']);
  t.same([await kept(), directory.count('E')], [undefined, 0]);
  const { ref, links: chainEntries } = createTestPool(ben, { nowMs: NOW });
  t.equal(
    await offer({ type: 'offer', re: 1, chain: 'pool', ref, links: chainEntries, evidence: lost }),
    'ok',
  );
  directory.endGracePeriod();
  t.equal(await directory.settle(pool.ref), 'ok');
  t.same(await kept(), ben.state);
});

t.test('[DIR-34] pieces for one branch make no other branch stale', async (t) => {
  const { directory, ben, pool, invite, join, frameOf, offer, piece } = invited();
  for (const { envelope } of signIn(ben, 2).links.slice(-4))
    directory.apply(ben.ref[0], { kind: 'appendUserLink', ref: ben.ref, envelope });
  directory.startGracePeriod();
  const later = pool.join(ben, invite);
  for (let from = 0; from < ben.links.length; from += 40)
    t.equal(piece(later, ben.links.slice(from, from + 40)), 'ok');
  t.equal(await offer(frameOf(join)), 'ok');
  t.equal(await offer(frameOf(later)), 'ok');
});

t.test('[DIR-25] a join that ends a recovered log is collected with its pieces', async (t) => {
  const { directory, ben, pool, join, piece, kept } = invited();
  piece(join);
  const chainEntry = { ref: pool.ref, envelope: join };
  const commands = [
    ...[40, 120, 200].map((from) => {
      return {
        kind: 'addEvidence' as const,
        ...chainEntry,
        evidence: ben.links.slice(from, from + 80),
      };
    }),
    { kind: 'appendPoolLink' as const, ...chainEntry, evidence: [] },
  ];
  const tail = commands.map((command) => ({ slot: pool.ref[0], command, timeMs: NOW }));
  t.same(directory.recoverLog(tail), ['ok', 'ok', 'ok', 'ok']);
  directory.endGracePeriod();
  await directory.settle(pool.ref);
  t.same(await kept(), ben.state);
});

t.test('[GW-28] the lost join of a long account is reported outside a grace period', async (t) => {
  const { directory, context, join, frameOf } = invited();
  const { length } = directory.log;
  const reports: unknown[] = [];
  await lateOffer(context, frameOf(join), (chainEntry) => reports.push(chainEntry));
  t.same([reports, directory.log.length], [[{ sinceMs: NOW, needsRestore: false }], length]);
});
