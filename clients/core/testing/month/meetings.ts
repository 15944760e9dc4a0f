// The steps in which devices stay together until they are in step, and the checks that hold then.

import type { Device } from './device.ts';
import { tracesInExport, tracesInLists, tracesOnDisk } from './find-traces.ts';
import { contentOfFile, labelsIn } from './labels.ts';
import { checkNothingWaits } from './model/delivered.ts';
import { checkNewestDraft } from './model/drafts.ts';
import { checkGone, checkGoneFromDisk } from './model/gone.ts';
import { EXPIRY_PAUSE_MS, mayPauseExpiry } from './model/limits.ts';
import { checkSame } from './model/same.ts';
import type { Screens } from './model/screen.ts';
import { Violation } from './model/violation.ts';
import { POOL_STEPS } from './pool-steps.ts';
import type { Scene } from './scene.ts';
import { personOf } from './steps.ts';

/** A phone looks into a pool every 48 seconds, and may have just missed its turn. */
const IN_STEP_MS = 60_000;
/** In the end, a larger pool meets in groups of so many people, each with the first person. */
const PEOPLE_PER_GROUP = 6;
/** An answer may bring further records, about which the person is asked again. */
const RULING_ROUNDS_MAX = 4;

/** Returns the screens of the remaining devices that reach the servers, and so each other. */
export async function meet(scene: Scene): Promise<Screens> {
  const { world, facts } = scene;
  await world.time.pass(IN_STEP_MS);
  // A sign-in that has expired while the device was running needs its person.
  const expired = scene.running.filter(({ rockpool }) => rockpool.view().stage === 'signedOut');
  for (const { name, rockpool } of expired) {
    if (facts.remains(name) && (await scene.attempt(rockpool.signIn())))
      await world.time.pass(IN_STEP_MS);
  }
  if (mayPauseExpiry(facts, await scene.look())) await world.time.pass(EXPIRY_PAUSE_MS);
  const screens = await scene.look();
  const present = scene.running.filter(
    (it) => facts.remains(it.name) && !it.isCutOff && world.hasServers,
  );
  const met = new Map(
    present.map(({ name }) => {
      const screen = screens.get(name);
      if (screen === undefined) throw new Violation('same', `${name} does not show the pool`);
      return [name, screen];
    }),
  );
  facts.hearOfRemovals(met.keys());
  checkSame(facts, met);
  for (const device of present) {
    checkGoneFromDisk(facts, device.name, met, await tracesOnDisk(device.disk));
    checkGone(facts, device.name, met, await world.time.settled(tracesInLists(device)));
  }
  return met;
}

export async function checkExport(scene: Scene, device: Device): Promise<boolean> {
  const met = await meet(scene);
  if (!met.has(device.name)) return false;
  checkGone(scene.facts, device.name, met, await scene.world.time.settled(tracesInExport(device)));
  return true;
}

/** All remaining devices meet, and keep what they are asked about. Afterwards each has everything. */
export async function gather(scene: Scene): Promise<void> {
  const { world, facts } = scene;
  for (const device of scene.running) await scene.stop(device);
  world.cluster.startAll();
  const remaining = [...scene.devices.values()].filter(({ name }) => facts.remains(name));
  const [hub = [], ...others] = Map.groupBy(remaining, ({ name }) => personOf(name)).values();
  const groups = [others.splice(0, PEOPLE_PER_GROUP).flat()];
  while (others.length > 0) groups.push(others.splice(0, PEOPLE_PER_GROUP).flat());
  // The groups first bring what they have, then rule and answer, and then fetch it all.
  const rounds = groups.length === 1 ? [true] : [false, false, true];
  for (const isLast of rounds) {
    for (const group of groups) {
      for (const device of [...hub, ...group]) await scene.start(device);
      await answerQuestions(scene);
      if (isLast) await checkComplete(scene);
      for (const device of group) await scene.stop(device);
    }
  }
}

async function answerQuestions(scene: Scene): Promise<void> {
  for (let round = 0; round < RULING_ROUNDS_MAX; round++) {
    const asked = [...(await meet(scene))].filter(([, { questions }]) => questions.length > 0);
    if (asked.length === 0) return;
    for (const [name, { questions }] of asked) {
      const device = scene.devices.get(name);
      for (const person of questions) {
        if (device?.pool) await POOL_STEPS.keep({ scene, device, pool: device.pool }, person);
      }
    }
  }
  throw new Violation('works', 'the questions about unconfirmed messages do not end');
}

async function checkComplete(scene: Scene): Promise<void> {
  const { facts, world } = scene;
  for (const device of facts.mendable()) device.setBackTo = undefined;
  const met = await meet(scene);
  for (const [name, screen] of met) {
    checkNothingWaits(facts, name, screen);
    checkNewestDraft(facts, name, screen);
  }
  for (const device of scene.running) {
    checkGone(facts, device.name, met, await world.time.settled(tracesInExport(device)));
    await checkFiles(scene, device);
  }
}

async function checkFiles(scene: Scene, { name, rockpool, pool }: Device): Promise<void> {
  for (const entry of pool?.files ?? []) {
    if (pool === undefined || entry.transfer.state !== 'complete') continue;
    const [label = ''] = labelsIn(entry.name);
    const file = await scene.succeed(rockpool.openFile(pool.id, entry.id));
    const content = await scene.world.time.settled(file.read(0, file.size));
    if (Buffer.compare(content, contentOfFile(label)) === 0) continue;
    throw new Violation('same', `${name} has other bytes for ${label}`);
  }
}
