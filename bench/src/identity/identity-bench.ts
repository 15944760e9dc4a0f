/*
 * Measures sign-ins with a passkey: on a cluster of three nodes, which agree on each new device, and on one process with
 * fastify, SimpleWebAuthn and SQLite, which writes each session to the disk. Also measures how soon a removed device is
 * disconnected, and how long a device needs to open a pool with a long chain.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Bench, Sample } from '../harness/bench.ts';
import { processCpuSeconds } from '../harness/process-cpu.ts';
import { ThreeNodes } from '../signal/three-nodes.ts';
import { openLongPool } from './open-long-pool.ts';
import { revocationTimes } from './revocations.ts';
import { createPeople, SharedBrowser } from './rockpool-sign-in.ts';
import { WebauthnServer } from './webauthn-server.ts';

const WARM_UP_MAX_MS = 1_500;
/** Sign-ins that run at the same time. */
const AT_ONCE = 64;
const PEOPLE = 320;
const CHAIN_ENTRIES = 1_000;
const REVOCATIONS = 100;

export const identityBench: Bench = {
  name: 'identity',
  summary: 'sign-ins with passkeys, removed devices, and pools with a long chain',
  async missingRequirement() {
    return process.platform === 'linux' ? undefined : 'it needs all of 127.0.0.0/8';
  },
  async contestants() {
    return [
      { key: 'ours', description: 'three nodes as shipped', measure: measureRockpool },
      {
        key: 'webauthn',
        description: 'one process: fastify, SimpleWebAuthn, node:sqlite with synchronous=FULL',
        measure: measureWebauthn,
      },
    ];
  },
  defaultRounds: 3,
  ratios: [{ key: 'signInsPerCpuSecond', figure: 'signInsPerCpuSecond', peer: 'webauthn' }],
};

async function measureRockpool(seconds: number): Promise<Sample> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  try {
    const nodes = await ThreeNodes.start(directory);
    try {
      const people = await createPeople(nodes, PEOPLE);
      const browsers = Array.from({ length: AT_ONCE }, (_, at) => new SharedBrowser(nodes, at));
      const signIns = await measureSignIns(seconds, nodes.pids, async (worker, count) => {
        const person = people[(count * AT_ONCE + worker) % people.length];
        if (person !== undefined) await browsers[worker]?.signIn(person);
      });
      for (const browser of browsers) browser.close();
      const revokeP99Ms = await revocationTimes(nodes, people, REVOCATIONS);
      return { ...signIns, revokeP99Ms, chain1000Ms: await openLongPool(CHAIN_ENTRIES) };
    } finally {
      await nodes.stop();
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function measureWebauthn(seconds: number): Promise<Sample> {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  try {
    const server = await WebauthnServer.start(directory, PEOPLE);
    try {
      return await measureSignIns(seconds, [server.pid], (worker) => server.signIn(worker));
    } finally {
      await server.stop();
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Signs people in for this time, and returns how many sign-ins a second of the servers' CPU time allows. */
async function measureSignIns(
  seconds: number,
  servers: readonly number[],
  signIn: (worker: number, count: number) => Promise<void>,
): Promise<Sample> {
  const cpuSeconds = () => servers.reduce((sum, pid) => sum + processCpuSeconds(pid), 0);
  const counts = Array.from({ length: AT_ONCE }, () => 0);
  const signInFor = async (durationMs: number) => {
    const endMs = performance.now() + durationMs;
    const workers = counts.map(async (_, worker) => {
      for (; performance.now() < endMs; counts[worker] = (counts[worker] ?? 0) + 1)
        await signIn(worker, counts[worker] ?? 0);
    });
    await Promise.all(workers);
    return counts.reduce((sum, count) => sum + count, 0);
  };
  const warmUps = await signInFor(Math.min(WARM_UP_MAX_MS, seconds * 500));
  const before = cpuSeconds();
  const signIns = (await signInFor(seconds * 1_000)) - warmUps;
  return {
    signInsPerCpuSecond: signIns / (cpuSeconds() - before),
    signInsPerSecond: signIns / seconds,
  };
}
