// Two to four devices change the same tree at random, while all kinds of accidents happen to them. A seed fixes the
// steps; the timing of the disk still varies. More: FOLDER_SEEDS=1-500 FOLDER_STEPS=300 npx node THIS_FILE
//
// All devices lose their connections, are killed, leave and join again, renew their keys and fill their disks. Most
// also pause, free files, go back in time, have wrong clocks, and lose their disk or are restored from a backup. It
// checks:
// - They end with equal trees, and with all content that nobody has replaced or deleted. A bin does not count. Content
//   may be missing only if the test has destroyed the last copy under its path.
// - After each turn and each frame, `upToDate`, `hasSecondCopy` and `lacks` agree with the disks, apart from changes
//   that an agent cannot have read yet.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import t from 'tap';
import { devicesOf, hasSecondCopy } from '../src/features/shared-folders/folder-facts.ts';
import * as accidents from './kit/folder-accidents.ts';
import * as commands from './kit/folder-commands.ts';
import { labelsOf, nameIn } from './kit/folder-contents.ts';
import { type TestDevice, TestNetwork, TIMING, treeOf } from './kit/folder-devices.ts';
import * as edits from './kit/folder-edits.ts';
import { Dice, Run, type Step } from './kit/folder-run.ts';

const [FIRST = 1, LAST = 4] = process.env['FOLDER_SEEDS']?.split('-').map(Number) ?? [];
const STEPS = Number(process.env['FOLDER_STEPS'] ?? 150);
const SETTLING_MAX_MS = 10_000;

type Action = (step: Step) => unknown;
const weighted = (...all: (readonly [number, Action])[]) =>
  all.flatMap(([weight, action]) => Array<Action>(weight).fill(action));

const ON_ALL = weighted(
  [12, edits.create],
  [6, edits.overwrite],
  [7, edits.saveNotes],
  [3, edits.remove],
  [6, edits.rename],
  [2, edits.makeDirectory],
  [2, edits.link],
  [3, edits.saveAndLink],
  [2, edits.flipExecuteBit],
  [8, ({ dice }) => sleep(dice.below(60))],
  [8, catchUp],
  [3, accidents.cut],
  [10, accidents.connect],
  [3, accidents.killSoon],
  [1, accidents.renewKeys],
  [2, accidents.fillDisk],
  [8, accidents.makeSpace],
  [1, commands.leave],
  [8, commands.attend],
  [1, (step) => step.dice.below(2) === 0 && edits.removeAll(step)],
);
const ON_UNSTEADY = weighted(
  [3, accidents.backUp],
  [6, accidents.restore],
  [1, accidents.loseDisk],
  [2, accidents.setClock],
  [1, commands.pause],
  [2, commands.free],
  [1, commands.get],
  [1, (step) => commands.get(step, '')],
  [1, commands.rewind],
);

/** The device gets a moment in which nothing else happens. */
async function catchUp(step: Step): Promise<void> {
  const isWorking = (it: TestDevice) => it.hasFolder && it.state === 'working';
  await accidents.connect(step);
  await commands.attend(step);
  for (let tries = 0; tries < 15; tries++) {
    await sleep(10);
    if (!step.run.network.devices.some(isWorking)) return;
  }
}

/** All accidents end, and the people do what their agents ask for. Resolves to whether all devices came to agree. */
async function settle(run: Run, dice: Dice): Promise<boolean> {
  const { devices } = run.network;
  const steps = devices.map((device) => ({ run, device, dice }));
  for (const step of steps) {
    step.device.onDisk = (path) => path;
    accidents.makeSpace(step);
    if (!step.device.isRunning) await step.device.start();
  }
  for (const a of devices) for (const b of devices) run.network.connect(a, b);
  for (const step of steps) if (!step.device.hasFolder) await commands.attend(step);
  for (const step of steps) await commands.get(step, '');
  let [last, sinceMs] = ['', 0];
  for (const endMs = performance.now() + SETTLING_MAX_MS; performance.now() < endMs; ) {
    await sleep(20);
    for (const step of steps) await commands.attend(step);
    const states = devices.map(({ state }) => state);
    const trees = new Set(devices.map(({ root }) => JSON.stringify(labelsOf(root))));
    const now = [...states, ...trees].join();
    if (now !== last) [last, sinceMs] = [now, performance.now()];
    else if (trees.size === 1 && states.every((it) => it === 'upToDate')) return true;
    const stuck = steps.find(({ device }) => device.state === 'incomplete');
    const isAtRest = !states.includes('working') && performance.now() - sinceMs > 300;
    if (stuck && isAtRest && run.hasForgotten) await commands.giveUpAll(stuck);
  }
  return false;
}

t.setTimeout(120_000 * (LAST - FIRST + 1));
for (let seed = FIRST; seed <= LAST; seed++) {
  const name = `[FOLD-4] [FOLD-6] [FOLD-12] [FOLD-13] seed ${seed} loses no content, and all claims are true`;
  t.test(name, { timeout: 120_000 }, async (t) => {
    const network = new TestNetwork(mkdtempSync(join(tmpdir(), 'rockpool-')));
    t.teardown(async () => {
      await network.stop();
      rmSync(network.directory, { recursive: true });
    });
    // With the longer time, several steps happen while losses are held back.
    const deletionQuietMs = seed % 3 === 0 ? 120 : TIMING.deletionQuietMs;
    network.timing = { ...TIMING, recallMs: 100, deletionQuietMs };
    mkdirSync(join(network.directory, 'outside'));
    for (let count = 0; count < 2 + (seed % 2); count++) await network.add();
    // Without it, no device is there that never goes back.
    const steady = seed % 4 !== 0 ? await network.add() : undefined;
    const { devices } = network;
    const [run, dice] = [new Run(network), new Dice(seed)];
    await settle(run, new Dice(seed));
    for (const device of devices.filter((it) => it !== steady))
      await accidents.backUp({ run, device, dice });
    for (let count = 0; count < STEPS; count++) {
      const device = dice.pick(devices) as TestDevice;
      const action = dice.pick(device !== steady ? [...ON_ALL, ...ON_UNSTEADY] : ON_ALL);
      await action?.({ run, device, dice: new Dice(dice.below(2 ** 31)) });
      await sleep(dice.below(4));
      for (const it of devices) run.claims.check(it);
    }
    t.ok(await settle(run, dice), 'all devices are up to date, with equal trees');
    const labels = devices.flatMap(({ root }) => Object.values(labelsOf(root)));
    const kept = new Set(labels.map(nameIn));
    t.strictSame([...run.contents.due.difference(kept)], [], 'nothing is lost');
    const damaged = labels.filter((it) => !/^(\/|-> \.\.\/outside|v\d+;\*?)$/.test(it));
    t.strictSame(damaged, [], 'nothing is damaged');
    t.strictSame(treeOf(join(network.directory, 'outside')), {}, 'nothing went through a link');
    t.strictSame([...run.falseClaims], [], 'no claim was false');
    t.ok(Math.min(...Object.values(run.claims.checked)) > 0, 'each kind of claim was checked');
    for (const { id, folders, folder } of devices) {
      const lacks = new Map(devicesOf(folders, folder).map((it) => [it.id, it.lacks?.files]));
      const others = devices.filter((it) => it.id !== id);
      t.strictSame(
        [hasSecondCopy(folders, folder), lacks],
        [true, new Map(others.map((it) => [it.id, 0]))],
        'the others lack nothing',
      );
    }
    if (!t.passing()) t.comment(await run.story());
  });
}
