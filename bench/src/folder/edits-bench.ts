// Measures how large the backup of a shared folder is after many edits. The engine, the agent's folder on a real disk,
// the encryption and the server's bookkeeping are real. The clock, the network and the server's store are simulated, so
// all figures are sizes.

import { randomBytes } from 'node:crypto';
import { FolderPool, type Member } from '../../../clients/desktop/test/kit/folder-pool.ts';
import { Dice } from '../../../clients/desktop/test/kit/folder-run.ts';
import type { Bench, Sample } from '../harness/bench.ts';

const DAY_MS = 86_400_000;
const FILES = 200;
/** Convert --seconds to the number of days. The default of 4 gives 1,000 edits. */
const DAYS_PER_SECOND = 25;
const EDITS_PER_DAY = 10;
/** Old versions stay for 30 days, and the server erases what is dropped after 7 more. */
const WAITED_DAYS = { expired: 31, erased: 8 };
const QUIET_MS = 10_000;

export const editsBench: Bench = {
  name: 'folder-edits',
  summary: 'the size of the backup of a shared folder after 1,000 edits',
  defaultRounds: 1,
  missingRequirement: async () => undefined,
  contestants: async () => [{ key: 'ours', description: 'one computer, in virtual time', measure }],
  ratios: [],
};

/** From 4 KiB to 1 MiB. */
const bytesOf = (file: number) => Math.round(4_096 * 256 ** (file / (FILES - 1)));

async function measure(seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const test = { teardown: (end: () => unknown) => running.defer(async () => void (await end())) };
  const { pool, a } = await FolderPool.of(test, ['a']);
  await a.client.succeeds(a.client.rockpool.setBackup(a.client.pool.id, true));
  const save = (file: number) => a.write(`${file}.bin`, randomBytes(bytesOf(file)));
  const files = Array.from({ length: FILES }, (_, file) => file);
  const folderBytes = files.reduce((sum, file) => sum + bytesOf(file), 0);
  const share = (isCounted = (_: { isDeleted?: boolean | undefined }) => true) =>
    pool.mailbox.backup.disk.items.filter(isCounted).reduce((sum, it) => sum + it.data.length, 0) /
    folderBytes;
  const listedShare = () => share(({ isDeleted }) => !isDeleted);
  for (const file of files) save(file);
  await a.share();
  await backedUp(pool, a);
  const [dice, days, first] = [new Dice(1), seconds * DAYS_PER_SECOND, listedShare()];
  let most = first;
  for (let day = 0; day < days; day++) {
    await comeBack(pool, a, 1);
    for (let edit = 0; edit < EDITS_PER_DAY; edit++) {
      save(dice.below(FILES));
      await backedUp(pool, a);
    }
    most = Math.max(most, listedShare());
  }
  await comeBack(pool, a, WAITED_DAYS.expired);
  const [expired, withDropped] = [listedShare(), share()];
  await comeBack(pool, a, WAITED_DAYS.erased);
  const ratio = { first, most, expired, withDropped, erased: share() };
  const ratios = Object.entries(ratio).map(([name, value]) => [`timesFolder.${name}`, value]);
  return { edits: days * EDITS_PER_DAY, folderBytes, ...Object.fromEntries(ratios) };
}

async function backedUp(pool: FolderPool, { folders, folder }: Member): Promise<void> {
  await pool.during(folder.scanNow());
  await pool.until('the backup has all', () => {
    const state = folders.bundlesOf(folder)?.backup.state();
    return !folder.isBusy && state?.reading === 'done' && state.files === 0;
  });
}

/** The computer is off for some days, and then on until the backup changes no more. */
async function comeBack(pool: FolderPool, computer: Member, days: number): Promise<void> {
  await pool.only();
  pool.world.time.jump(days * DAY_MS);
  await pool.only(computer);
  await backedUp(pool, computer);
  for (let disk: unknown; disk !== pool.mailbox.backup.disk.items.length; ) {
    disk = pool.mailbox.backup.disk.items.length;
    await pool.pass(QUIET_MS);
  }
}
