// One seed of forming. Identical nodes start in any order, crash, lose their disks and are cut off, while an operator gives
// the permission again and again, also twice at a time. Then the faults end.

import { setImmediate } from 'node:timers/promises';
import type { FormingResult } from '../../../src/forming/permission.ts';
import { Random } from '../random.ts';
import { check, type FoundViolation, violationOf } from '../violation.ts';
import { FormingWorld, isMember } from './forming-world.ts';

const FAULTY_MS = 120_000;
/** Long enough for delayed requests to arrive, and for all nodes to join one after another. */
const CALM_MS = 40_000;
const REPLICATE_EVERY_MS = 1_000;

export interface FormingRun {
  /** What the nodes had when the faults ended; undefined after a violation. */
  readonly left?: 'nothing' | 'majority' | 'minority';
  readonly violation?: FoundViolation;
}

export async function runForming(seed: number): Promise<FormingRun> {
  const random = new Random(seed).fork('forming');
  const world = new FormingWorld(random.pick([1, 2, 3, 3, 4, 5]), random.fork('world'));
  try {
    const replicate = () => {
      world.replicate();
      world.queue.after(REPLICATE_EVERY_MS, replicate);
    };
    replicate();
    const endFaults = injectFaults(world, random);
    await runFor(world, FAULTY_MS);
    endFaults();
    await runFor(world, CALM_MS);
    return { left: await checkEnd(world) };
  } catch (error) {
    return { violation: violationOf(error) };
  }
}

/** Returns the function that ends them. */
function injectFaults(world: FormingWorld, random: Random): () => void {
  const { machines, queue } = world;
  const commands: { isOver: boolean }[] = [];
  const every = (meanMs: number, inject: () => void) => {
    const again = () => {
      if (queue.nowMs >= FAULTY_MS) return;
      inject();
      queue.after(random.exponential(meanMs), again);
    };
    queue.after(random.exponential(meanMs), again);
  };
  const some = () => random.shuffled(machines).slice(0, random.pick([1, 1, 1, 2, machines.length]));
  const permit = () => void commands.push(world.permit(random.pick(machines)));
  const restart = (losesDisk: boolean, hit = some()) => {
    for (const machine of hit) {
      world.kill(machine);
      if (losesDisk) machine.disk = undefined;
      queue.after(random.exponential(random.pick([10, 3_000])), () => world.start(machine));
    }
  };
  world.error = random.pick([0, 0.02, 0.1, 0.3]);
  for (const machine of machines) queue.after(random.rate(0, 10_000), () => world.start(machine));
  every(random.rate(3_000, 60_000), () => restart(false));
  every(random.rate(2_000, 90_000), () => restart(true));
  every(random.rate(2_000, 30_000), permit);
  const ambushes = random.pick([0, 0.1, 0.4]);
  world.onStep = (machine) => {
    if (!random.chance(ambushes)) return;
    // A moment later, so that an answer may be on its way.
    queue.after(random.rate(0, 40), () => restart(random.chance(0.7), [machine]));
    permit();
  };
  every(random.rate(5_000, 60_000), () => {
    const sides = random.pick([1, 1, 2, 3]);
    for (const machine of machines) machine.side = random.between(1, sides);
  });
  return () => {
    world.error = 0;
    world.onStep = () => {};
    for (const command of commands) command.isOver = true;
    for (const machine of machines) {
      machine.side = 0;
      world.start(machine);
    }
  };
}

async function checkEnd(world: FormingWorld): Promise<NonNullable<FormingRun['left']>> {
  const { machines } = world;
  const cluster = machines.find(({ disk }) => disk !== undefined)?.disk?.cluster;
  const hasData = (id: string) => machines.some(({ disk }) => disk?.nodeId === id);
  const left = !cluster ? 'nothing' : cluster.hasMajority(hasData) ? 'majority' : 'minority';
  const waiting = machines.filter((machine) => !isMember(machine));
  const remedy = { nothing: /--restore/, minority: /recover.*--restore/, majority: undefined }[
    left
  ];
  for (const { address, waitsFor } of waiting) {
    check(remedy?.test(waitsFor) === true, 'joined', () => `${address} waits: ${waitsFor}`);
  }
  let result: FormingResult | undefined;
  world.permit(machines[0]!, (ended) => {
    result = ended;
  });
  await runFor(world, CALM_MS);
  const expected = left === 'nothing' ? 'formed' : 'exists';
  check(result?.kind === expected, 'joined', () => `the permission gave ${result?.kind}`);
  for (const { address, disk } of left === 'minority' ? [] : machines) {
    const listed = disk?.view.nodes.filter(({ peerAddress }) => peerAddress === address) ?? [];
    const isAlone = listed.length === 1 && listed[0]?.id === disk?.nodeId;
    check(isAlone, 'joined', () => `${listed.length} nodes are listed at ${address}`);
  }
  return left;
}

async function runFor({ queue, failures }: FormingWorld, ms: number): Promise<void> {
  const untilMs = queue.nowMs + ms;
  while (queue.runNext(untilMs)) {
    // Lets the processes run until they wait again.
    await setImmediate();
    if (failures.length > 0) throw failures[0];
  }
}
