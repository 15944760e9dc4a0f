import type { Cluster } from '@rockpool/cluster';
import { createTestPerson, createTestPool, verifyChecks } from '@rockpool/protocol/testing';
import t from 'tap';
import { DirectoryView } from '../src/commands/directory-view.ts';
import { type OfferFrame, offerChainEntries } from '../src/commands/offer-chain-entries.ts';
import { pendingAccount, poolState, userState } from '../src/directory/queries.ts';
import { NOW, RestoredCluster } from './directory/restored-cluster.ts';

/** A restored cluster, and a function that offers chain entries to one of its nodes. */
function restoredNode() {
  const directory = new RestoredCluster();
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
  const offer = async (frame: Omit<OfferFrame, 'type' | 're'>): Promise<string> => {
    const taken = await offerChainEntries(context, { type: 'offer', re: 1, ...frame });
    return taken.ok ? 'ok' : taken.code;
  };
  return { directory, offer };
}

const person = () => createTestPerson({ nowMs: NOW });

t.test(
  '[GW-15] an account that nobody admitted cannot create a pool that vouches for it',
  async (t) => {
    const { directory, offer } = restoredNode();
    directory.startGracePeriod();
    const mallory = person();
    const pool = createTestPool(mallory, { nowMs: NOW });
    const forged = {
      chain: 'pool',
      ref: pool.ref,
      links: pool.links,
      evidence: mallory.links,
    } as const;
    t.equal(await offer(forged), 'CHAIN_UNKNOWN');
    t.equal(await poolState(directory, pool.ref), undefined);
    const account = {
      chain: 'user',
      ref: mallory.ref,
      links: mallory.links,
      evidence: [],
    } as const;
    t.equal(await offer({ ...account, pool: pool.ref }), 'AUTH_ADMISSION');
    t.equal(await userState(directory, mallory.ref), undefined);
  },
);

t.test(
  '[GW-15] an account that has not joined a pool yet cannot create one to vouch for it',
  async (t) => {
    const { directory, offer } = restoredNode();
    const [anna, ben] = [person(), person()];
    directory.loadUser(anna);
    const pool = createTestPool(anna, { nowMs: NOW });
    directory.loadPool(pool, [anna]);
    pool.admit(ben, anna);
    const own = createTestPool(ben, { nowMs: NOW });
    directory.startGracePeriod();
    const evidence = [...anna.links, ...ben.links];
    const [genesis, ...chainEntries] = pool.links;
    t.ok(genesis);
    t.equal(
      await offer({
        chain: 'pool',
        ref: pool.ref,
        parent: pool.ref[1],
        links: chainEntries,
        evidence,
      }),
      'ok',
    );
    const account = { chain: 'user', ref: ben.ref, links: ben.links, evidence: [] } as const;
    t.equal(await offer({ ...account, pool: pool.ref }), 'ok');
    t.ok(await pendingAccount(directory, ben.ref));
    const founded = { chain: 'pool', ref: own.ref, links: own.links, evidence } as const;
    t.equal(await offer(founded), 'AUTH_ADMISSION');
    const lost = createTestPool(anna, { nowMs: NOW });
    t.equal(await offer({ chain: 'pool', ref: lost.ref, links: lost.links, evidence }), 'ok');
  },
);

t.test('a lost pool does not begin in a slot that is not its own', async (t) => {
  const { directory } = restoredNode();
  const anna = person();
  directory.loadUser(anna);
  const pool = createTestPool(anna, { nowMs: NOW });
  directory.startGracePeriod();
  const [slot, id] = pool.ref;
  const elsewhere = [(slot + 1) % 65_536, id] as const;
  const reply = directory.offerPool([...elsewhere], undefined, pool.links, [anna]);
  t.match(reply, { ok: false, code: 'CHAIN_MALFORMED' });
  t.equal(directory.count('p'), 0);
});
