// For the random test of a pool: what people do on their devices, and what happens to these and to the servers.

import { renameSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextRound } from 'node:timers/promises';
import { isWithin } from '@rockpool/client-core/folder-paths';
import { isConflictCopy } from '@rockpool/client-core/folders';
import { DAY_MS } from '../../src/features/shared-folders/limits.ts';
import { type Club, sizesOn } from './folder-club.ts';
import type { Member } from './folder-pool.ts';
import type { Sizes } from './folder-promises.ts';
import type { Dice } from './folder-run.ts';

const PATHS = ['plan.txt', 'notes.txt', 'image.jpg', 'trip/map.txt', 'trip/image.jpg'];
/** The last one has two blocks. */
const BYTES = [100, 100, 100, 40_000, 300_000];
const PATIENCE_MS = 20_000;
/** What the server counts for a small item. */
const ITEM_BYTES_MIN = 20_000;
/** A phone may refuse a change for these reasons, which it tells its person. */
const REFUSALS = /^FOLDER_(FILE_AWAY|PATH_UNKNOWN)$/;

/** It has dice of its own, so that what it finds on a device does not shift the later steps. */
export interface Step {
  readonly club: Club;
  readonly dice: Dice;
}

/**
 * A file, or the directory. Among enough other files, no deletion counts as a large loss. Conflict copies are left alone, because a
 * second computer may make the same one later.
 */
function pickPresent(dice: Dice, sizes: Sizes): readonly [string, Sizes] {
  const files = [...sizes.keys()].filter((it) => !it.startsWith('kept/') && !isConflictCopy(it));
  const file = dice.pick(files.sort()) ?? 'none';
  const top = (dice.below(3) === 0 ? file.split('/')[0] : undefined) ?? file;
  return [top, new Map([...sizes].filter(([path]) => isWithin(path, top)))];
}

function noteTaken(club: Club, device: Member, taken: Sizes, fate: 'renamed' | 'deleted'): void {
  club.note(`has ${fate} ${[...taken].map(([path, size]) => `v${size} at ${path}`)}`, device);
  for (const [path, size] of taken) club.promises.takeAway(device, path, size, fate);
}

export function write(club: Club, computer: Member, path: string, bytes: number): void {
  const before = sizesOn(computer)?.get(path);
  const text = club.promises.draft(bytes);
  club.promises.onWritten(computer, text.length);
  if (before !== undefined) club.promises.takeAway(computer, path, before, text.length);
  computer.write(path, text);
  utimesSync(join(computer.root, path), club.nowMs / 1_000, club.nowMs / 1_000);
  club.note(`writes v${text.length} to ${path}${before ? ` over v${before}` : ''}`, computer);
}

async function onComputer({ club, dice }: Step, computer: Member): Promise<void> {
  // While the agent puts a file in its place, the test cannot tell which one the person replaces.
  if (!(await club.within(PATIENCE_MS, () => !computer.folder.isBusy))) return;
  const [kind, [top, taken]] = [dice.below(5), pickPresent(dice, sizesOn(computer) ?? new Map())];
  if (kind > 1 || taken.size === 0) {
    write(club, computer, dice.pick(PATHS) ?? '', dice.pick(BYTES) ?? 0);
  } else if (kind === 0) {
    renameSync(join(computer.root, top), join(computer.root, `moved.${club.nextNumber()}`));
    noteTaken(club, computer, taken, 'renamed');
  } else {
    computer.remove(top);
    noteTaken(club, computer, taken, 'deleted');
  }
  // The watcher's events arrive within a round of the event loop.
  await nextRound();
  await nextRound();
}

async function onPhone(step: Step, phone: Member): Promise<void> {
  const { club, dice } = step;
  if (!(await club.within(PATIENCE_MS, () => phone.shown?.mayWrite === true))) return;
  // Some people act on the list of their last visit.
  await club.within(
    dice.pick([0, 5_000, 5_000]) ?? 0,
    async () => (await club.listed(phone)).isCurrent,
  );
  const { sizes } = await club.listed(phone);
  const [kind, [top, taken]] = [dice.below(5), pickPresent(dice, sizes)];
  await unlessRefused(club, phone, () => {
    if (kind === 2) return open(club, phone, taken);
    if (kind > 2 || taken.size === 0) return add(step, phone);
    return takeAway(club, phone, top, kind === 0 ? 'renamed' : 'deleted');
  });
}

export async function add({ club, dice }: Step, phone: Member): Promise<void> {
  const [path, text] = [
    dice.pick(PATHS.slice(0, 3)) ?? '',
    club.promises.draft(dice.pick(BYTES) ?? 0),
  ];
  const { sizes, isCurrent } = await club.listed(phone);
  // While other devices are on, the test cannot tell which file the person replaces.
  const isAlone = club.devices.every((it) => it === phone || !it.isOn);
  const before = isAlone && isCurrent && dice.below(3) > 0 ? sizes.get(path) : undefined;
  await phone.add(path, text, before === undefined ? undefined : 'replace');
  if (before !== undefined) club.promises.takeAway(phone, path, before, text.length);
  club.promises.onWritten(phone, text.length);
  club.note(`adds v${text.length} as ${path}${before ? ` over v${before}` : ''}`, phone);
  await club.listed(phone);
}

/** The list may change until the phone acts, so the files are taken from a list that is made in the same moment. */
async function takeAway(club: Club, phone: Member, top: string, fate: 'renamed' | 'deleted') {
  const name = `moved.${club.nextNumber()}`;
  await phone.act(async (it, ...folder) => {
    const [listed, result] = await Promise.all([
      it.listFolder(...folder, { words: '.', count: 1_000 }),
      fate === 'renamed'
        ? it.renameInFolder(...folder, top, name)
        : it.deleteInFolder(...folder, top),
    ]);
    const rows = listed.ok && result.ok ? listed.value.rows : [];
    const files = rows.filter(({ path, kind }) => kind === 'file' && isWithin(path, top));
    noteTaken(club, phone, new Map(files.map(({ path, size }) => [path, size])), fate);
    return result;
  });
}

/** Resolves to those that open. */
export async function open(club: Club, phone: Member, files: Sizes): Promise<Sizes> {
  const opened = new Map<string, number>();
  for (const path of files.keys()) {
    await unlessRefused(club, phone, async () => {
      const newest = await phone.read(path).catch(unlessAway);
      // The page does the same, and says that it is an earlier version.
      const text = String(newest ?? (await phone.read(path, true)));
      club.checked.opens++;
      opened.set(newest ? path : `before ${path}`, text.length);
      const isWhole = text === club.promises.textOf(text.length);
      club.deny(phone, `opens ${path}`, isWhole ? [] : ['it is damaged']);
    });
  }
  return opened;
}

function unlessAway(cause: unknown): undefined {
  if (!(cause instanceof Error && cause.message === 'FOLDER_FILE_AWAY')) throw cause;
}

async function unlessRefused(club: Club, phone: Member, act: () => Promise<unknown>) {
  try {
    await act();
  } catch (error) {
    if (!(error instanceof Error && REFUSALS.test(error.message))) throw error;
    club.note(`is refused with ${error.message}`, phone);
  }
}

/** Content that was only on a destroyed computer will never come, and the folder asks a person what to do. */
export async function giveUp(club: Club, computer: Member): Promise<void> {
  const problems = [...computer.folder.puller.problems];
  const paths = problems.flatMap(([path, reason]) => (reason === 'unavailable' ? path : []));
  if (club.destroyed.size === 0 || computer.state !== 'incomplete' || paths.length === 0) return;
  club.promises.onGivenUp(paths);
  const rows = await computer.ask({ action: 'giveUp', folder: 'Club' });
  club.note(`gives up ${JSON.stringify(rows)}`, computer);
}

/** One or two devices come on, make changes and wait a while. They stay on, stop, or lose power. */
export async function visit(step: Step): Promise<void> {
  const { club, dice } = step;
  const picked = Array.from({ length: dice.below(3) === 0 ? 2 : 1 }, () => dice.pick(club.devices));
  const visitors = club.devices.filter((it) => picked.includes(it));
  await club.only(...visitors, ...club.devices.filter((it) => it.isOn && dice.below(2) === 0));
  for (const device of visitors) {
    for (let count = 1 + dice.below(3); count > 0; count--) {
      await (device.isComputer ? onComputer : onPhone)(step, device);
      await club.pool.pass(dice.pick([0, 0, 1_500]) ?? 0);
    }
  }
  const patienceMs = dice.pick([0, 300, PATIENCE_MS, PATIENCE_MS, PATIENCE_MS]) ?? 0;
  await club.within(patienceMs, () => visitors.every((it) => club.isDone(it)));
  for (const device of visitors) if (dice.below(2) === 0) await club.stop(device, 'loses power');
}

export async function stayAway(club: Club, days: number): Promise<void> {
  await club.only();
  club.pool.world.time.jump(days * DAY_MS);
  club.note(`nobody has come for ${days} days`);
}

export function absence({ club, dice }: Step): Promise<void> {
  return stayAway(club, dice.pick([4, 10, 35, 60, 100]) ?? 0);
}

export function serversWork({ club }: Pick<Step, 'club'>): void {
  const { mailbox } = club.pool;
  Object.assign(mailbox, { state: 'up', fileBytesMax: 1e9 });
  mailbox.backup.state = 'up';
  mailbox.backup.quotas.poolBytes = 10e9;
  club.note('the servers work');
}

export function serversFail(step: Step): void {
  const { mailbox } = step.club.pool;
  const { backup } = mailbox;
  const stored = backup.disk.items.filter(({ isDeleted }) => !isDeleted);
  const usedBytes = stored.reduce(
    (sum, { data }) => sum + Math.max(data.length, ITEM_BYTES_MIN),
    0,
  );
  const quota = (share: number, spaceBytes = 0) => ({
    poolBytes: (usedBytes + spaceBytes) / share,
  });
  const errors = {
    'the backup has room for small files': () => Object.assign(backup.quotas, quota(0.7, 100_000)),
    'the backup has no room for folders': () => Object.assign(backup.quotas, quota(0.8)),
    'the backup has no room for records': () => Object.assign(backup.quotas, quota(1)),
    'the backup has no room even for replacements': () => Object.assign(backup.quotas, quota(3)),
    'files of two blocks are too large': () => Object.assign(mailbox, { fileBytesMax: 500_000 }),
    'the backup is down': () => Object.assign(backup, { state: 'down' }),
    'the mailbox is full': () => Object.assign(mailbox, { state: 'full' }),
    'mailbox and backup are down': () => Object.assign(mailbox, { state: 'down' }),
  };
  const [text, begin] = step.dice.pick(Object.entries(errors)) ?? [];
  begin?.();
  step.club.note(text ?? '');
}

/** A computer is destroyed, often just when it has said that it is up to date. Its person gets another one. */
export async function loseComputer(step: Step): Promise<void> {
  const { club, dice } = step;
  const lost = dice.pick(club.computers);
  if (lost === undefined) return;
  await club.start(lost);
  await onComputer(step, lost);
  await club.within(dice.pick([200, PATIENCE_MS, PATIENCE_MS]) ?? 0, () => club.isDone(lost));
  await club.destroy(lost);
  await replace(step, lost);
}

/** The old one is removed before, afterwards or never. */
async function replace({ club, dice }: Step, lost: Member): Promise<void> {
  serversWork({ club });
  const computer = await club.further(lost, 'computer');
  const removal = dice.pick(['before', 'afterwards', 'never']);
  if (removal === 'before') await remove(club, computer, lost);
  if (dice.below(3) === 0) club.rescue(lost, computer);
  await computer.join();
  club.note('has joined', computer);
  await club.within(dice.pick([0, PATIENCE_MS]) ?? 0, () => club.isDone(computer));
  if (removal === 'afterwards') await remove(club, computer, lost);
}

export async function remove(club: Club, by: Member, lost: Member): Promise<void> {
  const { rockpool } = by.client;
  club.note(`removes ${lost.name}`, by);
  const result = await club.pool.during(rockpool.shutOutDevice(club.destroyed.get(lost) ?? ''));
  if (!result.ok) throw new Error(result.error.code);
}
