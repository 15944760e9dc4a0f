// What happens to three machines while devices write. Each fault begins with all in step, and ends with all healed.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@rockpool/cluster/testing';
import { waitUntil } from '../waiting.ts';
import type { Devices } from './devices.ts';
import type { Machine, Machines } from './machines.ts';

/** With no standby in step, the nodes wait a minute. */
const TAKEOVER_MS = 150_000;
/** Longer than the active mailbox waits for a standby. */
const BEHIND_MS = 8_000;
/** Too few for files, and enough for texts. */
const NEARLY_FULL_BYTES = 30e6;
const FLIPS = 3;
const STORED = { blocks: /^blocks.\d+\.block$/, objects: /^backup.v1.*\d-\d+$/ };

export interface Scene {
  readonly machines: Machines;
  readonly devices: Devices;
  readonly random: Random;
  readonly active: Machine;
  readonly standbys: readonly [Machine, Machine];
}

function takeover({ machines, active, standbys }: Scene): Promise<void> {
  const hasChanged = async () => ((await machines.activeFor(standbys[0])) ?? active) !== active;
  return waitUntil('a standby has taken over', TAKEOVER_MS, hasChanged);
}

/** The fault lasts until the successor has served for a while. */
function untilReplaced(strike: (scene: Scene) => unknown, heal: (scene: Scene) => unknown) {
  return (scene: Scene) =>
    scene.devices.writeDuring(async () => {
      await strike(scene);
      await takeover(scene);
      await sleep(3_000);
      await heal(scene);
      await sleep(3_000);
    });
}

const start = ({ active }: Scene) => active.start();

const free = ({ active }: Scene) => active.disk.free();

/** Different blocks and objects are damaged on each of these machines. Their scrubs then begin a round, as they would within a week. */
async function flipBytes({ devices, random }: Scene, victims: readonly Machine[]): Promise<void> {
  await devices.writeDuring(() => sleep(3_000));
  const mended: (() => boolean)[] = [];
  for (const pattern of Object.values(STORED)) {
    const names = random.shuffled(await victims[0]!.disk.files(pattern));
    assert.ok(names.length >= victims.length, 'there is something to damage');
    for (const [at, name] of names.slice(0, FLIPS * victims.length).entries())
      mended.push(await victims[at % victims.length]!.disk.flip(name, random));
  }
  for (const machine of victims) {
    await machine.end('SIGKILL', ['mailbox']);
    await machine.disk.remove('scrub.json');
    machine.start();
  }
  await waitUntil('all is mended', TAKEOVER_MS, () => mended.every((isMended) => isMended()));
}

export const FAULTS = {
  kill: untilReplaced(({ active }) => active.end('SIGKILL'), start),
  reboot: untilReplaced(({ active }) => active.end('SIGTERM'), start),
  'lost disk': untilReplaced(({ active }) => active.loseDisk(), start),
  pause: untilReplaced(
    ({ active }) => active.signal('SIGSTOP'),
    ({ active }) => active.signal('SIGCONT'),
  ),
  partition: untilReplaced(
    ({ machines, active }) => machines.isolate(active),
    ({ machines }) => machines.isolate(),
  ),

  'partition and lost disk': untilReplaced(
    ({ machines, active }) => machines.isolate(active),
    async ({ machines, active }) => {
      await active.loseDisk();
      await machines.isolate();
      active.start();
    },
  ),

  'nearly full disk': untilReplaced(({ active }) => active.disk.leaveFree(NEARLY_FULL_BYTES), free),
  'full disk': untilReplaced(({ active }) => active.disk.leaveFree(0), free),

  'full standby': ({ devices, active, standbys: [full] }: Scene) =>
    devices.writeDuring(async () => {
      await full.disk.leaveFree(0);
      await sleep(BEHIND_MS);
      assert.match(
        (await active.rockpool('status')).stdout,
        /^Next: .* its disk is full\. Free space/m,
      );
      await full.disk.free();
    }),

  'flipped bytes': (scene: Scene) => flipBytes(scene, [scene.active]),
  'flipped bytes everywhere': (scene: Scene) => flipBytes(scene, scene.machines.members),

  'damaged database': async ({ machines, random, active, standbys }: Scene) => {
    const machine = random.pick([active, ...standbys]);
    await machine.end('SIGKILL', ['mailbox']);
    for (const name of await machine.disk.files(/\.ldb$/)) await machine.disk.flip(name, random);
    machine.start();
    await sleep(BEHIND_MS);
    await machines.inStep();
  },

  'stale standby': untilReplaced(async (scene) => {
    const {
      machines,
      active,
      standbys: [stale, other],
    } = scene;
    await stale.cutPort(true);
    await sleep(BEHIND_MS);
    await active.loseDisk();
    await stale.cutPort(false);
    await takeover(scene);
    const isStale = (await machines.activeFor(stale)) !== other;
    assert.ok(!isStale, 'the ledger differs from the mail of the stale successor');
  }, start),

  'crashed mailboxes': ({ machines, devices }: Scene) =>
    devices.writeDuring(async () => {
      for (const machine of machines.members) {
        await machine.end('SIGKILL', ['mailbox']);
        machine.start();
        await sleep(5_000);
      }
    }),

  'power cut': ({ machines, devices, active, standbys }: Scene) =>
    devices.writeDuring(async () => {
      await sleep(2_000);
      await Promise.all(machines.members.map((it) => it.end('SIGKILL')));
      for (const machine of [...standbys, active]) {
        machine.start();
        await sleep(6_000);
      }
    }),

  /** The steps of docs/operating/machines.md. The new machine takes the place of the active one. */
  replacement: ({ machines, devices, active }: Scene) =>
    devices.writeDuring(async () => {
      const { members, spare } = machines;
      const name = (await active.status())?.cluster.self.name ?? '';
      members.push(spare);
      spare.start();
      await waitUntil(
        'it has joined',
        TAKEOVER_MS,
        async () => (await spare.status())?.ready === true,
      );
      assert.match((await spare.rockpool('remove', name)).stdout, /You can delete its data/);
      await active.loseDisk();
      members.splice(members.indexOf(active), 1);
      machines.spare = active;
    }),

  /** What is acknowledged as one copy comes back with its machine. */
  'only copy': async (scene: Scene) => {
    const { machines, devices, active, standbys } = scene;
    for (const standby of standbys) await standby.cutPort(true);
    await devices.touch(active);
    assert.match((await standbys[0].rockpool('status')).stdout, /have one copy, at/);
    await assert.rejects(active.rockpool('may-stop'), /CLI_ONLY_COPY/);
    await devices.writeDuring(() => sleep(3_000));
    const replaced = Promise.withResolvers<void>();
    const slowUpload = devices.put(active, 'mailbox', replaced.promise);
    await sleep(1_000);
    await machines.isolate(active);
    for (const standby of standbys) await standby.cutPort(false);
    await takeover(scene);
    replaced.resolve();
    assert.ok(!(await slowUpload), 'the ledger differs: a replaced mailbox has acknowledged a put');
    await machines.isolate();
  },
} as const;
