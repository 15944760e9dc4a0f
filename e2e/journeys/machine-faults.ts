import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { journey, report, requires, runOnServers, tags } from '../kit/journey.ts';
import { Machines } from '../kit/machines/machines.ts';
import { WorkloadProcess } from '../kit/machines/workload-process.ts';
import { options } from '../kit/options.ts';
import { eventually, waitUntil } from '../kit/waiting.ts';

const MACHINES = [0, 1, 2];
/** Longer than devices need to notice a silent machine. */
const FAULT_MS = 12_000;
const FLAP_MS = 1_500;
const HOUR_MS = 3_600_000;
const SETTLE_MS = 10_000;
/** A process keeps some of the memory that it has freed. */
const MEMORY_GROWTH_MAX = 1.25;
const MEMORY_TIMEOUT_MS = 60_000;

interface Fault {
  readonly name: string;
  /** The machine that DNS names first for a device that signs in meanwhile. Omitted if nobody can sign in. */
  readonly machine?: number;
  /** Devices must find each other while the fault lasts. */
  readonly devicesMeet?: true;
  /** Resolves to a function that ends the fault. */
  begin(): Promise<() => Promise<unknown>>;
}

requires(() => Machines.missingRequirement());

journey(
  'three machines under load: lost, cut off, slow, flapping, with a wrong clock, without power',
  tags({ tier: 'nightly' }),
  async () => {
    await runOnServers(await Machines.build(MACHINES.length), async (test) => {
      const { cluster } = test;
      await test.step('one machine starts', () => cluster.startAsFirst());
      for (const machine of MACHINES.slice(1)) {
        await test.step(`machine ${machine + 1} joins`, () => cluster.join(machine));
      }
      await test.step('the votes are spread over the machines', () =>
        eventually(async () =>
          assert.match(await cluster.all[0]!.rockpool('status'), /any 1 machine may fail/),
        ));
      let memory: readonly number[] | undefined;
      for (const fault of faultsOf(cluster).filter(({ name }) =>
        name.includes(options.pairs ?? ''),
      )) {
        const figures = await test.step(fault.name, () => play(cluster, fault));
        // The first run has loaded and compiled the code.
        memory ??= await cluster.memoryMiB();
        report(`            ${figures}, ${await memoryReturns(cluster, memory)}`);
      }
    });
  },
);

function faultsOf(cluster: Machines): readonly Fault[] {
  const cutBy = (cut: () => Promise<void>) => async () => {
    await cut();
    return () => cluster.cut([]);
  };
  const ofEach = MACHINES.flatMap((machine): Fault[] => {
    const next = (machine + 1) % MACHINES.length;
    const [one, other] = [`machine ${machine + 1}`, `machine ${next + 1}`];
    return [
      {
        name: `${one} is gone, and DNS names it`,
        devicesMeet: true,
        machine,
        begin: cutBy(() => cluster.cutOff(machine)),
      },
      {
        name: `${one} is cut off from ${other}`,
        devicesMeet: true,
        machine,
        begin: cutBy(() => cluster.separate(machine, next)),
      },
      {
        name: `${one} cannot send to ${other}`,
        devicesMeet: true,
        machine,
        begin: cutBy(() => cluster.cut([{ from: machine, to: next }])),
      },
    ];
  });
  const [first, second, third] = cluster.all;
  return [
    { name: 'no fault', machine: 0, begin: cutBy(() => cluster.cut([])) },
    ...ofEach,
    { name: 'machine 2 has a slow link', machine: 0, begin: () => second!.slowDown() },
    { name: 'machine 3 has a flapping link', machine: 2, begin: async () => flap(cluster, 2) },
    {
      name: 'machine 1 has a clock an hour ahead',
      machine: 0,
      begin: () => first!.shiftClock(HOUR_MS),
    },
    {
      name: 'machine 3 has a clock an hour behind',
      machine: 2,
      begin: () => third!.shiftClock(-HOUR_MS),
    },
    { name: 'all machines lose power', begin: () => cluster.losePower() },
  ];
}

function flap(cluster: Machines, machine: number): () => Promise<void> {
  let isOver = false;
  const flapping = (async () => {
    while (!isOver) {
      await cluster.cutOff(machine);
      await pause(FLAP_MS);
      await cluster.cut([]);
      await pause(FLAP_MS);
    }
  })();
  return () => {
    isOver = true;
    return flapping;
  };
}

/** Plays a fault with devices at work. Resolves to the figures of the run. */
async function play(cluster: Machines, { machine, devicesMeet, begin }: Fault): Promise<string> {
  const workload = new WorkloadProcess(cluster, await cluster.firstAdminLink());
  const signIn = async () =>
    machine === undefined ? 'none' : seconds(await workload.call('signInAt', machine));
  const duringFault = async () => {
    await workload.call('leave');
    const [first] = await Promise.all([signIn(), pause(FAULT_MS)]);
    if (devicesMeet) await workload.call('presenceIsRight');
    return `sign-in ${first}, later ${await signIn()}`;
  };
  try {
    await workload.call('begin').catch(failsAt('before the fault'));
    const end = await begin();
    const signIns = await duringFault().catch(failsAt('during the fault')).finally(end);
    const endedMs = performance.now();
    const presenceMs = await workload.call('presenceIsRight').catch(failsAt('after the fault'));
    await cluster.areReady();
    // A machine that is back may report devices that left while it was gone.
    await pause(Math.max(0, endedMs + SETTLE_MS - performance.now()));
    const againMs = await workload.call('presenceIsRight');
    assert.equal(againMs, 0, `presence was wrong again, for ${seconds(againMs)}`);
    const { writes, longestWaitMs } = await workload.call('end');
    return `${signIns}, ${writes} changes, longest wait ${seconds(longestWaitMs)}, presence ${seconds(presenceMs)}`;
  } finally {
    workload.stop();
  }
}

function failsAt(moment: string): (cause: Error) => never {
  return (cause) => {
    throw new Error(`${moment}: ${cause.message}`);
  };
}

async function memoryReturns(cluster: Machines, before: readonly number[]): Promise<string> {
  let now = before;
  await waitUntil(`memory is near ${before} MiB`, MEMORY_TIMEOUT_MS, async () => {
    now = await cluster.memoryMiB();
    return now.every((mib, at) => mib <= before[at]! * MEMORY_GROWTH_MAX);
  });
  return `${now.join(' + ')} MiB`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
