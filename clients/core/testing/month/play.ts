// Plays steps with real engines over fakes, and checks the model after each one.

import { createHash } from 'node:crypto';
import { ARRIVAL_STEPS, DEVICE_STEPS, signUp } from './device-steps.ts';
import { DISK_STEPS } from './disk-steps.ts';
import { checkExport, gather, meet, useBackup, useMailbox } from './meetings.ts';
import { MESSAGE_STEPS, type PoolStep } from './message-steps.ts';
import { thirdPersons } from './model/private.ts';
import { loseMail } from './model/time-limits.ts';
import { Violation } from './model/violation.ts';
import { POOL_STEPS } from './pool-steps.ts';
import { Scene } from './scene.ts';
import { type DeviceVerb, FOUNDER, POOLS, type Step, type WorldVerb } from './steps.ts';

/** Long enough for a view to be published, and so short that the next step may come while devices still connect. */
const STEP_MS = 50;

export interface Outcome {
  /** Those that were played. The last one has led to the violation, if there is one. */
  readonly steps: readonly Step[];
  /** By verb: how many steps were possible. */
  readonly counts: Readonly<Record<string, number>>;
  /** A hash of all screens, with their ids and times, and of all stores in the end. */
  readonly trace: string;
  readonly violation?: Violation;
}

export type Watcher = (step: Step, wasPossible: boolean, scene: Scene) => void;

const WORLD_STEPS: Record<WorldVerb, (scene: Scene, argument: string) => unknown> = {
  in: (scene, named) => {
    const name = POOLS.find((it) => it === named);
    if (name === undefined) throw new Error(`the pools are: ${POOLS.join(', ')}`);
    scene.pool = scene.pools[name];
  },
  hours: ({ world }, hours) => world.time.jump(Number(hours) * 3_600_000),
  seconds: ({ world }, seconds) => world.time.pass(Number(seconds) * 1_000),
  level: ({ world }, level) =>
    Object.assign(world.cluster, { accountsClusterVersion: Number(level) }),
  'stop-node': ({ world }, name) => world.cluster.stop(name),
  'stop-servers': ({ world }) => world.cluster.stopAll(),
  'start-servers': ({ world }) => world.cluster.startAll(),
  'drop-connections': ({ world }) => world.peers.closeAll(),
  'use-mailbox': useMailbox,
  'use-backup': useBackup,
  mailbox: ({ mailbox, allFacts }, event) => {
    mailbox.happen(event);
    if (event === 'empty' || event === 'restore') for (const facts of allFacts) loseMail(facts);
  },
  meet: (scene) => meet(scene),
  gather,
};

const IN_POOL_STEPS = {
  ...MESSAGE_STEPS,
  ...POOL_STEPS,
  ...DISK_STEPS,
  export: ({ scene, device }) => checkExport(scene, device),
} satisfies Partial<Record<DeviceVerb, PoolStep>>;

/** The plan may look at the scene to choose its next step. The founder of the pool is there from the start, or after a first `install`. */
export async function play(
  seed: number,
  plan: (scene: Scene) => Iterable<Step>,
  watch?: Watcher,
): Promise<Outcome> {
  const scene = new Scene(seed);
  const [steps, counts] = [[] as Step[], {} as Record<string, number>];
  const hash = createHash('sha256');
  let violation: Violation | undefined;
  try {
    for (const step of plan(scene)) {
      if (scene.devices.size === 0) await found(scene);
      steps.push(step);
      const wasPossible = await take(scene, step);
      if (wasPossible) counts[step.verb] = (counts[step.verb] ?? 0) + 1;
      await scene.world.time.pass(STEP_MS);
      watch?.(step, wasPossible, scene);
      await scene.check();
      hash.update(JSON.stringify(scene.madePools.flatMap((it) => [...scene.screensIn(it)])));
    }
  } catch (error) {
    const stack = error instanceof Error ? error.stack : undefined;
    violation = error instanceof Violation ? error : new Violation('works', stack ?? `${error}`);
  }
  for (const device of scene.running) await device.stop();
  for (const { store } of scene.devices.values()) {
    for (const [key, row] of store.rows) hash.update(key).update(row);
  }
  return { steps, counts, trace: hash.digest('hex').slice(0, 16), ...(violation && { violation }) };
}

async function found(scene: Scene): Promise<void> {
  const fragment = scene.world.adminFragment;
  if (!(await signUp(scene, FOUNDER, fragment))) throw new Error('the founder got no account');
  for (const { rockpool } of scene.running)
    scene.pool.id = (await scene.world.succeeds(rockpool.createPool('Club'))).poolId;
  scene.facts.join(FOUNDER);
  await scene.check();
}

async function take(scene: Scene, step: Step): Promise<boolean> {
  const [first = '', second = ''] = step.args;
  if (step.device === undefined) {
    await WORLD_STEPS[step.verb](scene, first);
    return true;
  }
  const { verb } = step;
  if (isIn(ARRIVAL_STEPS, verb)) return ARRIVAL_STEPS[verb](scene, step.device, first);
  const device = scene.devices.get(step.device);
  if (device === undefined) return false;
  if (isIn(DEVICE_STEPS, verb)) return DEVICE_STEPS[verb](scene, device, first);
  await scene.start(device);
  const pool = scene.pool.viewOn(device);
  if (pool === undefined) return false;
  const fromMs = scene.world.time.nowMs();
  const wasPossible = await IN_POOL_STEPS[verb]({ scene, device, pool }, first, second);
  // [CHAT-7] What is written in ignorance of a third person stays private.
  for (const person of scene.pool.name === 'chat' ? thirdPersons(scene.facts) : []) {
    if (pool.members.some(({ userId }) => userId === scene.userIds.get(person))) continue;
    scene.facts.hiddenTimes.push({ person, fromMs, toMs: scene.world.time.nowMs() + 1 });
  }
  return wasPossible;
}

function isIn<T extends object>(table: T, verb: PropertyKey): verb is keyof T {
  return Object.hasOwn(table, verb);
}
