import type { Cluster } from '@rockpool/cluster';
import { createTestPerson, createTestPool, verifyChecks } from '@rockpool/protocol/testing';
import t from 'tap';
import { appendChainEntry } from '../src/commands/append-chain-entry.ts';
import { DirectoryView } from '../src/commands/directory-view.ts';
import { poolState } from '../src/directory/queries.ts';
import { MemoryCluster } from './directory/memory-cluster.ts';

const NOW = 1_800_000_000_000;

/** Counts round trips: reads that start in the same turn of the event loop are answered together. */
class DistantCluster extends MemoryCluster {
  roundTrips = 0;
  #current: Promise<void> | undefined;

  #roundTrip(): Promise<void> {
    this.#current ??= new Promise((resolve) => {
      this.roundTrips += 1;
      setImmediate(() => {
        this.#current = undefined;
        resolve();
      });
    });
    return this.#current;
  }
  override async get(...args: Parameters<MemoryCluster['get']>) {
    await this.#roundTrip();
    return super.get(...args);
  }
  override async getOfGroup(...args: Parameters<MemoryCluster['getOfGroup']>) {
    await this.#roundTrip();
    return super.getOfGroup(...args);
  }
  override async scan(...args: Parameters<MemoryCluster['scan']>) {
    await this.#roundTrip();
    return super.scan(...args);
  }
}

t.test('joining a pool takes two round trips to the cluster before the command', async (t) => {
  const memory = new DistantCluster(NOW);
  const [anna, ben] = [createTestPerson({ nowMs: NOW }), createTestPerson({ nowMs: NOW })];
  for (const { ref, genesis } of [anna, ben]) {
    memory.apply(ref[0], {
      kind: 'putUserGenesis',
      envelope: genesis,
      admittedBy: { by: 'admin' },
    });
  }
  const pool = createTestPool(anna, { nowMs: NOW });
  pool.admit(ben, anna);
  const cluster = memory as unknown as Cluster;
  const nowMs = () => memory.timeMs;
  const context = {
    cluster,
    view: new DirectoryView(cluster, nowMs),
    party: { rpId: 'pool.example', origins: ['https://pool.example'] },
    realm: new Uint8Array(32),
    verify: verifyChecks,
    nowMs,
    committed: () => {},
  };
  const [genesis, invite, join] = pool.links.map(({ envelope }) => envelope);
  const append = (by: typeof anna, envelope: Uint8Array = new Uint8Array()) =>
    appendChainEntry(context, by.ref, {
      type: 'statement',
      re: 1,
      chain: 'pool',
      ref: pool.ref,
      envelope,
    });
  t.match(await append(anna, genesis), { ok: true });
  t.match(await append(anna, invite), { ok: true });
  memory.roundTrips = 0;
  t.match(await append(ben, join), { ok: true });
  t.equal(memory.roundTrips, 2, 'one for the rows, one for the links of the new member');
  t.equal((await poolState(memory, pool.ref))?.members.length, 2);
});
