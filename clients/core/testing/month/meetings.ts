// The steps in which devices stay together until they are in step, and the checks that hold then.

import type { Device } from './device.ts';
import { tracesInExport, tracesInLists, tracesOnDisk } from './find-traces.ts';
import { contentOfFile, labelsIn } from './labels.ts';
import { checkNothingWaits } from './model/delivered.ts';
import { checkNewestDraft } from './model/drafts.ts';
import { checkGone, checkGoneFromDisk } from './model/gone.ts';
import { EXPIRY_PAUSE_MS, mayPauseExpiry } from './model/limits.ts';
import { checkSame } from './model/same.ts';
import type { Screen, Screens } from './model/screen.ts';
import { shareLimits } from './model/time-limits.ts';
import { Violation } from './model/violation.ts';
import { POOL_STEPS } from './pool-steps.ts';
import type { Scene } from './scene.ts';
import { FOUNDER, MAILBOX_MODES, personOf } from './steps.ts';

/** A phone looks into a pool every 48 seconds, and may have just missed its turn. */
const IN_STEP_MS = 60_000;
/** In the end, a larger pool meets in groups of so many people, each with the first person. */
const PEOPLE_PER_GROUP = 6;
/** An answer may bring further records, about which the person is asked again. */
const RULING_ROUNDS_MAX = 4;
/** A device's turn at the mailbox. It is longer than the pause before a changed status is written. */
const TURN_MS = 15_000;
/** A new device needs a key, then the history, then the keys of whispers, then files; and then its receipts must come back. */
const TURNS = 6;

/** The servers get a mailbox, and the founder turns it on. */
export async function useMailbox(scene: Scene, mode: string): Promise<void> {
  const founder = scene.devices.get(FOUNDER);
  scene.mailboxMode = MAILBOX_MODES.find((it) => it === mode);
  if (!founder || !scene.mailboxMode) throw new Error(`the modes are: ${MAILBOX_MODES.join(', ')}`);
  scene.mailbox.happen('up');
  await scene.stop(founder);
  await scene.start(founder);
  await scene.world.time.pass(TURN_MS);
  await scene.succeed(founder.rockpool.setMailbox(founder.pool?.id ?? '', true));
}

/** Returns the screens of the remaining devices that reach the servers, and so each other. */
export async function meet(scene: Scene): Promise<Screens> {
  const { world, facts } = scene;
  await world.time.pass(IN_STEP_MS);
  // A sign-in that has expired while the device was running needs its person.
  const expired = scene.running.filter(({ rockpool }) => rockpool.view().stage === 'signedOut');
  for (const device of expired) {
    if (facts.remains(device.name) && (await scene.signInAgain(device)))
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
  shareLimits(facts, [...met.keys()]);
  scene.released.checkSame(met);
  for (const device of present.filter(({ version }) => version !== '0.2.0')) {
    checkGoneFromDisk(facts, device.name, met, await tracesOnDisk(device.disk));
    checkGone(facts, device.name, met, await world.time.settled(tracesInLists(device)));
  }
  return met;
}

export async function checkExport(scene: Scene, device: Device): Promise<boolean> {
  const met = await meet(scene);
  if (!met.has(device.name)) return false;
  const traces = await scene.world.time.settled(tracesInExport(device));
  if (device.version !== '0.2.0') checkGone(scene.facts, device.name, met, traces);
  return true;
}

/** All remaining devices are updated, meet, and keep what they are asked about. Afterwards each has everything. */
export async function gather(scene: Scene): Promise<void> {
  const { world, facts } = scene;
  for (const device of scene.running) await scene.stop(device);
  world.cluster.startAll();
  const remaining = [...scene.devices.values()].filter(({ name }) => facts.remains(name));
  for (const device of remaining) device.version = 'today';
  if (scene.mailboxMode === 'apart') return takeTurns(scene, remaining);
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

/** Like a meeting of everybody, but each device is online alone. Drafts and read marks do not travel through the mailbox. */
async function takeTurns(scene: Scene, devices: readonly Device[]): Promise<void> {
  const { world, facts } = scene;
  const last = new Map<string, Screen>();
  scene.mailbox.happen('up');
  for (let turn = 1; turn <= TURNS; turn++) {
    for (const device of devices) {
      await scene.start(device);
      await world.time.pass(TURN_MS);
      const { ownPool } = device.rockpool.view();
      if (ownPool && !ownPool.mailbox?.isOn) {
        await scene.succeed(device.rockpool.setMailbox(ownPool.id, true));
      }
      await answerQuestions(scene);
      const screen = scene.screenOf(device);
      if (screen !== undefined) last.set(device.name, screen);
      if (turn === TURNS) await checkFiles(scene, device);
    }
  }
  for (const device of facts.mendable()) device.setBackTo = undefined;
  checkSame(facts, last, 'apart');
  for (const { name, disk } of devices)
    checkGoneFromDisk(facts, name, last, await tracesOnDisk(disk));
  // The first sync of a new device is about those values, so it goes on waiting.
  for (const [name, screen] of last)
    checkNothingWaits(facts, name, { ...screen, isNew: false }, 'apart');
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
