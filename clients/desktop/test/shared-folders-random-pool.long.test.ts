// Computers and phones use a folder with mailbox and backup, while months pass, quotas fill and computers are
// destroyed. A seed fixes the steps; the timing of the disk still varies.
// More: FOLDER_SEEDS=1-100 FOLDER_STEPS=40 npx node THIS_FILE
//
// Whole engines run in virtual time. The model knows only what people have written, and what they were told is backed
// up. It checks:
// - A computer that says "Up to date", and a phone whose list is current, has all that was called backed up before it
//   started, or five seconds ago.
// - Twice in each seed, all computers are destroyed. After 60 days, a new phone and then a new computer each get all of
//   that alone.
//
// No device runs an earlier release, and the servers lose no data.
import { isDeepStrictEqual } from 'node:util';
import t, { type Test } from 'tap';
import { Club, sizesOn } from './kit/folder-club.ts';
import * as steps from './kit/folder-club-steps.ts';
import { FolderPool, type Member } from './kit/folder-pool.ts';
import type { Sizes } from './kit/folder-promises.ts';
import { Dice } from './kit/folder-run.ts';

const [FIRST = 1, LAST = FIRST] = process.env['FOLDER_SEEDS']?.split('-').map(Number) ?? [1, 2];
const STEPS = Number(process.env['FOLDER_STEPS'] ?? 12);
const SETTLING = { minutes: 30, watchedMs: 5_000 };

const ACTIONS = (
  [
    [12, steps.visit],
    [2, steps.absence],
    [3, steps.serversFail],
    [2, steps.serversWork],
    [2, steps.loseComputer],
  ] as const
).flatMap(([weight, action]) => Array<(step: steps.Step) => unknown>(weight).fill(action));

async function found(test: Test, seed: number): Promise<Club> {
  const names = ['a', 'phoneP', 'phoneQ', ...['b', 'c'].slice(0, seed % 3)] as const;
  const { pool, ...named } = await FolderPool.of(test, names);
  const club = new Club(pool, Object.values(named) as Member[]);
  const [a, ...others] = club.computers as [Member, ...Member[]];
  for (const { client } of club.devices) await client.succeeds(client.rockpool.setRestorable(true));
  await pool.pass(3_000);
  const { client } = a;
  await client.succeeds(client.rockpool.setBackup(client.pool.id, true));
  // Neither rule may touch a folder.
  const rules = [{ history: 'sinceJoining' }, { keptDays: 7 }][seed % 4] as { keptDays?: number };
  if (rules) await client.succeeds(client.rockpool.setRules(client.pool.id, rules));
  for (let at = 0; at < 12; at++) steps.write(club, a, `kept/${at}.txt`, 100);
  await a.share();
  for (const computer of others) await computer.join();
  await settle(club);
  return club;
}

/** Waits with these devices on. Only the first seconds of each minute are watched, because the folders' real timers are slow. */
async function eventually(club: Club, what: string, holds: () => boolean | Promise<boolean>) {
  for (let minute = 0; minute < SETTLING.minutes; minute++) {
    if (await club.within(SETTLING.watchedMs, holds)) return;
    for (const it of minute > 0 ? club.computers : []) if (it.isOn) await steps.giveUp(club, it);
    await club.pool.world.time.pass(60_000 - SETTLING.watchedMs);
  }
  const states = club.devices.map((it) => `${it.name}: ${club.describe(it)}`);
  throw new Error(`it never came to hold that ${what}\n${states.join('\n')}`);
}

async function settle(club: Club): Promise<Sizes> {
  const { devices } = club;
  await club.only(...devices);
  const [first, ...others] = devices.filter((it) => it.isComputer) as [Member, ...Member[]];
  await eventually(
    club,
    'all are up to date, with equal trees',
    () =>
      devices.every((it) => club.isDone(it)) &&
      others.every((it) => isDeepStrictEqual(it.tree(), first.tree())),
  );
  return sizesOn(first) ?? new Map();
}

/** Resolves to the files that a phone opens while it is alone. */
async function openAll(club: Club, phone: Member): Promise<Sizes> {
  await eventually(club, 'the new phone shows the folder', () => phone.shown !== undefined);
  await eventually(club, 'its list is current', async () => (await club.listed(phone)).isCurrent);
  const { sizes } = await club.listed(phone);
  return steps.open(club, phone, sizes);
}

/** Every computer is destroyed. After 60 days, a new phone and then a new computer come, each alone. */
async function disaster(test: Test, { club, dice }: steps.Step): Promise<readonly Sizes[]> {
  const { computers } = club;
  const lost = dice.pick(computers) as Member;
  for (const it of club.devices) await club.stop(it, 'loses power');
  for (const it of computers) await club.destroy(it);
  steps.serversWork({ club });
  await steps.stayAway(club, 60);
  const phone = await club.further(lost, 'phone');
  const removed = computers.filter((it) => it === lost && dice.below(2) === 0);
  for (const it of removed) await steps.remove(club, phone, it);
  const opened = await openAll(club, phone);
  test.strictSame(club.promises.against(opened, club.nowMs), [], 'a new phone opens all');
  await steps.add({ club, dice }, phone);
  await eventually(club, 'its own file is backed up', () => club.isDone(phone));
  const listed = await openAll(club, phone);
  await club.only();
  const computer = await club.further(lost, 'computer');
  await computer.join();
  await eventually(club, 'it has all', () => club.isDone(computer) || club.awaitsSender(computer));
  const fetched = sizesOn(computer) ?? new Map();
  test.strictSame(club.promises.against(fetched, club.nowMs), [], 'a new computer gets all');
  return [opened, listed, fetched];
}

t.setTimeout(300_000 * (LAST - FIRST + 1));
for (let seed = FIRST; seed <= LAST; seed++) {
  const name = `seed ${seed}: "up to date" is true, and what is backed up outlives all computers`;
  t.test(name, { timeout: 300_000 }, async (t) => {
    const [club, dice] = [await found(t, seed), new Dice(seed)];
    const next = () => ({ club, dice: new Dice(dice.below(2 ** 31)) });
    try {
      for (let count = 0; count < STEPS; count++) {
        await dice.pick(ACTIONS)?.(next());
        // This one strikes in the middle of things.
        if (count === Math.floor(STEPS * 0.7)) await disaster(t, next());
      }
      steps.serversWork({ club });
      const agreed = await settle(club);
      club.promises.onBackedUp('a computer', club.nowMs);
      const [opened, listed, fetched] = await disaster(t, next());
      t.strictSame([opened, fetched], [agreed, listed], 'both have just what was there');
      t.ok(
        club.computers.every((it) => club.isDone(it)),
        'the computer misses nobody',
      );
    } catch (error) {
      t.error(error);
    }
    t.strictSame([...club.falseClaims], [], 'no claim was false');
    t.ok(Math.min(...Object.values(club.checked)) > 0, 'each kind of claim was checked');
    if (!t.passing()) t.comment(club.log.join('\n'));
  });
}
