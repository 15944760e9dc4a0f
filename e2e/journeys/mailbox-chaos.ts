// Checks that real mailboxes keep what they have acknowledged, through faults of machines.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '@rockpool/cluster/testing';
import { Namespaces } from '../kit/chaos/namespaces.ts';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { Devices } from '../kit/mailbox-chaos/devices.ts';
import { FAULTS, type Scene } from '../kit/mailbox-chaos/faults.ts';
import { Machines } from '../kit/mailbox-chaos/machines.ts';
import { options } from '../kit/options.ts';

type Fault = keyof typeof FAULTS;

const MINUTES = 20;
const LINES_SHOWN = 12;
/** The mutants of tools/mutants/replication.ts, and the fault that shows each. */
const MUTANTS: Readonly<Record<string, Fault>> = {
  'standby/feed.ts: no answer waits for a standby': 'partition and lost disk',
  'standby/role.ts: the lease is not checked again': 'only copy',
  'standby/roster.ts: a stale standby takes over': 'stale standby',
};

requires(() => Namespaces.missingRequirement());

journey(
  'machines are killed, paused, cut off, filled, damaged, emptied and replaced; nothing acknowledged is lost',
  tags({ tier: 'nightly' }),
  async ({ directory }) => {
    const { minutes = MINUTES, seed = Date.now() % 1_000_000 } = options;
    const [random, endMs] = [new Random(seed), Date.now() + minutes * 60_000];
    report(`seed ${seed}`);
    await withMachines(directory, random, async (machines, devices) => {
      await machines.form();
      for (let left: Fault[] = []; Date.now() < endMs; ) {
        if (left.length === 0) left = random.shuffled(Object.keys(FAULTS) as Fault[]);
        await suffer(left.pop()!, machines, devices, random);
      }
    });
  },
);

for (const [mutant, fault] of Object.entries(MUTANTS)) {
  journey(`the ledger notices the mutant ${mutant}`, tags({ tier: 'nightly' }), ({ directory }) => {
    const random = new Random(1);
    return withMachines(directory, random, async (machines, devices) => {
      machines.mutant = mutant;
      await machines.form();
      const failure = await suffer(fault, machines, devices, random).catch(String);
      assert.match(failure ?? 'nothing is lost', /the ledger differs/);
      report(`${mutant}: ${failure?.split('\n')[0]}`);
    });
  });
}

async function suffer(fault: Fault, machines: Machines, devices: Devices, random: Random) {
  const active = await machines.inStep();
  const standbys = random.shuffled(machines.members.filter((it) => it !== active));
  await FAULTS[fault]({
    machines,
    devices,
    random,
    active,
    standbys: standbys as unknown as Scene['standbys'],
  });
  await devices.check(await machines.inStep());
  report(`${fault}: ${devices.acknowledged} puts and drops so far, and none lost`);
}

async function withMachines(
  directory: string,
  random: Random,
  run: (machines: Machines, devices: Devices) => Promise<void>,
): Promise<void> {
  await using machines = await Machines.make(directory);
  using devices = new Devices(machines, random.fork('devices'));
  await run(machines, devices).catch((error: unknown) => {
    for (const name of readdirSync(directory).filter((it) => it.endsWith('.log'))) {
      const lines = readFileSync(join(directory, name), 'utf8').split('\n');
      report(`${name}:\n${lines.slice(-LINES_SHOWN).join('\n')}`);
    }
    throw error;
  });
}
