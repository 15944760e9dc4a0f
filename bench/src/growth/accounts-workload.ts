// The CPU time of a node with many accounts for one more person, who registers and joins a pool.
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SlotRow } from '@rockpool/cluster';
import { addRows } from '@rockpool/cluster/testing';
import { freeTcpPort } from '@rockpool/server';
import { processCpuSeconds } from '../harness/process-cpu.ts';
import { waitUntilIdle } from '../harness/settled-memory.ts';
import { POOL_SIZE } from '../signal/load-shape.ts';
import { enrolPools, rockpool, startNode, waitUntilReady } from '../signal/prepared-node.ts';
import type { Workload } from './workload.ts';

const WARM_UP_POOLS = 4;
const POOLS = 8;
/** The rows of an account with its own pool: the first letter of the key, and the size of the value. The values are random, because nothing reads them. */
const ROWS_OF_ACCOUNT = { u: 700, U: 900, h: 50, l: 60, p: 400, P: 600, e: 700 };

export const accountsWorkload: Workload = {
  name: 'accounts',
  sizes: [500, 5_000, 50_000],
  costOf: 'each',
  async measure(accounts) {
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    try {
      return await measureIn(directory, accounts);
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
};

async function measureIn(directory: string, accounts: number): Promise<number> {
  const data = join(directory, 'node');
  await rockpool('init', '--data', data);
  await addRows(data, rowsOf(accounts));
  const port = await freeTcpPort();
  const node = await startNode({ data, port, peerPort: await freeTcpPort() });
  try {
    await waitUntilReady(node, port);
    const enrol = (pools: number) => enrolPools({ data, port }, join(directory, 'members'), pools);
    await enrol(WARM_UP_POOLS);
    // Wait until the node has filled its key index. It does that once after its start, so it must not count for each person.
    await waitUntilIdle(node.pid);
    const before = processCpuSeconds(node.pid);
    await enrol(POOLS);
    return ((processCpuSeconds(node.pid) - before) * 1000) / (POOLS * POOL_SIZE.people);
  } finally {
    await node.stop();
  }
}

function* rowsOf(accounts: number): Iterable<SlotRow> {
  for (let account = 0; account < accounts; account += 1) {
    const id = randomBytes(32);
    for (const [kind, bytes] of Object.entries(ROWS_OF_ACCOUNT)) {
      const key = Buffer.concat([Buffer.from(kind), id]);
      yield { slot: id.readUInt16BE(), key, value: randomBytes(bytes) };
    }
  }
}
