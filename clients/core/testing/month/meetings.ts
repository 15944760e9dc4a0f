// The steps in which devices stay together until they are in step, and the checks that hold then.

import type { Device } from './device.ts';
import { tracesInExport, tracesInLists, tracesOnDisk } from './find-traces.ts';
import { contentOfFile, labelsIn } from './labels.ts';
import { checkNothingWaits } from './model/delivered.ts';
import { checkNewestDraft } from './model/drafts.ts';
import { checkGone, checkGoneFromDisk } from './model/gone.ts';
import { EXPIRY_PAUSE_MS, mayPauseExpiry } from './model/limits.ts';
import { checkSame } from './model/same.ts';
import type { Screen, Screens, Traces } from './model/screen.ts';
import { shareActs } from './model/stored.ts';
import { mailLimits, shareLimits } from './model/time-limits.ts';
import { Violation } from './model/violation.ts';
import type { Pool } from './pool.ts';
import { POOL_STEPS } from './pool-steps.ts';
import type { Scene } from './scene.ts';
import { FOUNDER, MAILBOX_MODES, personOf } from './steps.ts';

type Meeting = ReadonlyMap<Pool, Screens>;

/** The time that devices get to connect and to exchange all that they have. */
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
  await scene.world.succeeds(founder.rockpool.setMailbox(scene.pools.club.id ?? '', true));
}

/** The club gets a backup. The founder, and whoever signs up later, can restore an empty device. */
export async function useBackup(scene: Scene): Promise<void> {
  const founder = scene.devices.get(FOUNDER);
  if (!founder || !scene.mailboxMode) return;
  scene.hasBackup = true;
  await scene.world.succeeds(founder.rockpool.setBackup(scene.pools.club.id ?? '', true));
  await scene.world.succeeds(founder.rockpool.setRestorable(true));
}

/** Returns for each pool the screens of its remaining devices that reach the servers, and so each other. */
export async function meet(scene: Scene): Promise<Meeting> {
  const { world, madePools } = scene;
  await world.time.pass(IN_STEP_MS);
  // A sign-in that has expired while the device was running needs its person.
  const expired = scene.running.filter(({ rockpool }) => rockpool.view().stage === 'signedOut');
  for (const device of expired) {
    if (scene.isInUse(device.name) && (await scene.signInAgain(device)))
      await world.time.pass(IN_STEP_MS);
  }
  await scene.check();
  const stored = new Map<string, Traces>();
  for (const device of scene.running) stored.set(device.name, await tracesOnDisk(device));
  if (madePools.some((pool) => mayPauseExpiry(pool.facts, scene.screensIn(pool), stored))) {
    await world.time.pass(EXPIRY_PAUSE_MS);
    await scene.check();
  }
  const present = scene.running.filter(
    (it) => scene.isInUse(it.name) && !it.isCutOff && world.cluster.isUp,
  );
  const meeting = new Map(madePools.map((pool) => [pool, meetIn(scene, pool, present)]));
  for (const device of present) {
    checkGoneIn(meeting, device, await tracesOnDisk(device), checkGoneFromDisk);
    checkGoneIn(meeting, device, await world.time.settled(tracesInLists(device)));
  }
  return meeting;
}

function meetIn(scene: Scene, pool: Pool, present: readonly Device[]): Screens {
  const { facts } = pool;
  const met = new Map<string, Screen>();
  for (const device of present.filter(({ name }) => facts.remains(name))) {
    const screen = scene.screenOf(device, pool);
    if (screen === undefined)
      throw new Violation('same', `${device.name} does not show the ${pool.name}`);
    met.set(device.name, screen);
  }
  facts.hearOfRemovals(met.keys());
  shareActs(facts, [...met.keys()]);
  shareLimits(facts, [...met.keys()]);
  for (const device of present) if (scene.hasMailbox(device, pool)) mailLimits(facts, device.name);
  checkSame(facts, met);
  return met;
}

function checkGoneIn(meeting: Meeting, device: Device, traces: Traces, check = checkGone): void {
  for (const [{ facts }, met] of meeting) {
    if (met.has(device.name)) check(facts, device.name, met, traces);
  }
}

export async function checkExport(scene: Scene, device: Device): Promise<boolean> {
  const meeting = await meet(scene);
  if (!meeting.get(scene.pool)?.has(device.name)) return false;
  checkGoneIn(meeting, device, await scene.world.time.settled(tracesInExport(device)));
  return true;
}

/** All remaining devices meet, and keep what they are asked about. Afterwards each has everything. */
export async function gather(scene: Scene): Promise<void> {
  const { world } = scene;
  for (const device of scene.running) await scene.stop(device);
  world.cluster.startAll();
  const remaining = [...scene.devices.values()].filter(({ name }) => scene.isInUse(name));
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
  const { world } = scene;
  const lastScreens = new Map(scene.madePools.map((pool) => [pool, new Map<string, Screen>()]));
  scene.mailbox.happen('up');
  for (let turn = 1; turn <= TURNS; turn++) {
    for (const device of devices) {
      await scene.start(device);
      await world.time.pass(TURN_MS);
      const { ownPool } = device.rockpool.view();
      if (ownPool && !ownPool.mailbox?.isOn) {
        await scene.world.succeeds(device.rockpool.setMailbox(ownPool.id, true));
      }
      await answerQuestions(scene);
      for (const [pool, last] of lastScreens)
        for (const [name, screen] of scene.screensIn(pool)) last.set(name, screen);
      if (turn === TURNS) await checkFiles(scene, device);
    }
  }
  for (const [{ facts }, last] of lastScreens) {
    facts.mend();
    checkSame(facts, last, 'apart');
    // The first sync of a new device is about those values, so it goes on waiting.
    for (const [name, screen] of last)
      checkNothingWaits(facts, name, { ...screen, isNew: false }, 'apart');
  }
  for (const device of devices)
    checkGoneIn(lastScreens, device, await tracesOnDisk(device), checkGoneFromDisk);
}

async function answerQuestions(scene: Scene): Promise<void> {
  const chosen = scene.pool;
  for (let round = 0; round < RULING_ROUNDS_MAX; round++) {
    const asked = [...(await meet(scene))].flatMap(([pool, met]) =>
      [...met].flatMap(([name, { questions }]) => questions.map((it) => [pool, name, it] as const)),
    );
    if (asked.length === 0) return;
    for (const [asking, name, person] of asked) {
      const device = scene.devices.get(name);
      const pool = device && asking.viewOn(device);
      scene.pool = asking;
      if (device && pool) await POOL_STEPS.keep({ scene, device, pool }, person);
    }
    scene.pool = chosen;
  }
  throw new Violation('works', 'the questions about unconfirmed messages do not end');
}

async function checkComplete(scene: Scene): Promise<void> {
  for (const facts of scene.allFacts) facts.mend();
  const meeting = await meet(scene);
  for (const [{ facts }, met] of meeting) {
    for (const [name, screen] of met) {
      checkNothingWaits(facts, name, screen);
      checkNewestDraft(facts, name, screen);
    }
  }
  for (const device of scene.running) {
    checkGoneIn(meeting, device, await scene.world.time.settled(tracesInExport(device)));
    await checkFiles(scene, device);
  }
}

async function checkFiles(scene: Scene, { name, rockpool }: Device): Promise<void> {
  for (const pool of rockpool.view().pools) {
    for (const entry of pool.files.filter(({ transfer }) => transfer.state === 'complete')) {
      const [label = ''] = labelsIn(entry.name);
      const file = await scene.world.succeeds(rockpool.openFile(pool.id, entry.id));
      const content = await scene.world.time.settled(file.read(0, file.size));
      if (Buffer.compare(content, contentOfFile(label)) === 0) continue;
      throw new Violation('same', `${name} has other bytes for ${label}`);
    }
  }
}
