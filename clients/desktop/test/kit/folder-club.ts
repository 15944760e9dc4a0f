// For the random test of a pool: its people and their devices, and the comparison of what these say with what was promised.

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { joinedRow } from '../../src/features/shared-folders/folder-facts.ts';
import { BIN_DAYS, DAY_MS } from '../../src/features/shared-folders/limits.ts';
import { treeOf } from './folder-devices.ts';
import type { FolderPool, Member } from './folder-pool.ts';
import { Promises, type Sizes } from './folder-promises.ts';

/** A disk is compared this often while nothing else changes. */
const COMPARE_MS = 1_000;
const FALSE_CLAIMS_MAX = 3;

export class Club {
  readonly pool: FolderPool;
  readonly promises = new Promises<Member | 'a computer'>();
  /** The devices that are not destroyed. */
  readonly devices: Member[];
  /** With the ids by which their people can remove them. */
  readonly destroyed = new Map<Member, string>();
  readonly falseClaims = new Set<string>();
  readonly checked = { upToDate: 0, backedUpByPhone: 0, listIsCurrent: 0, opens: 0 };
  readonly log: string[] = [];
  readonly #ids = new Map<Member, string>();
  readonly #startedMs = new Map<Member, number>();
  readonly #compared = new Map<Member, string>();
  /** The phones whose waiting changes a computer may have taken. For a phone, that ends the wait as the backup does. */
  readonly #mayBeTaken = new Set<Member>();
  readonly #beganMs: number;
  #count = 0;

  constructor(pool: FolderPool, devices: readonly Member[]) {
    this.pool = pool;
    this.devices = [...devices];
    this.#beganMs = this.nowMs;
    for (const device of devices) this.#noteId(device);
    pool.onStep = () => {
      for (const it of this.computers.some(({ isOn }) => isOn) ? this.devices : [])
        if (!it.isComputer && this.promises.hasUnsafe(it)) this.#mayBeTaken.add(it);
      for (const device of this.devices) if (device.isOn) this.#check(device);
    };
  }

  get nowMs(): number {
    return this.pool.world.time.nowMs();
  }

  get computers(): readonly Member[] {
    return this.devices.filter(({ isComputer }) => isComputer);
  }

  /** For names that were never used. */
  nextNumber(): number {
    return ++this.#count;
  }

  note(text: string, device?: Member): void {
    const ms = this.nowMs - this.#beganMs;
    const time = `day ${Math.floor(ms / DAY_MS)}, ${((ms % DAY_MS) / 1_000).toFixed(2)} s`;
    this.log.push(`${time}: ${device ? `${device.name} ` : ''}${text}`);
  }

  deny(device: Member, claim: string, reasons: readonly string[]): void {
    const text = `${device.name} ${claim}, but ${reasons.join(', ')}`;
    if (reasons.length === 0 || this.falseClaims.size >= FALSE_CLAIMS_MAX) return;
    if (!this.falseClaims.has(text)) this.note(`FALSE ${text}: ${this.describe(device)}`);
    this.falseClaims.add(text);
  }

  describe(device: Member): string {
    if (!device.isOn) return 'off';
    if (!device.isComputer)
      return JSON.stringify(device.shown, ['isOnline', 'isBackedUp', 'backupError', 'waiting']);
    if (device.folders.joined.size === 0) return 'not joined';
    const { folders, folder } = device;
    const { state, overall } = rowOf(device);
    const files = [...(sizesOn(device) ?? [])].filter(([path]) => !path.startsWith('kept/'));
    const backup = folders.bundlesOf(folder)?.backup.state();
    return JSON.stringify([
      state,
      overall,
      backup,
      [...folder.puller.problems],
      Object.fromEntries(files),
    ]);
  }

  /** Whether it tells its person that nothing is left to do. */
  isDone(device: Member): boolean {
    if (!device.isComputer) return device.shown?.isBackedUp === true && device.shown.waiting === 0;
    return device.folders.joined.size > 0 && rowOf(device).overall === 'upToDate';
  }

  /** Whether it has all that can come, and says that further changes are on a device that is off. */
  awaitsSender(computer: Member): boolean {
    const { overall, unsent, needsSender } = rowOf(computer);
    const hasProblems = computer.folder.puller.problems.size > 0;
    return overall === 'incomplete' && needsSender === true && !unsent && !hasProblems;
  }

  /** People wait for this long at most. Resolves to whether it came to hold. */
  async within(ms: number, holds: () => boolean | Promise<boolean>): Promise<boolean> {
    const endMs = this.nowMs + ms;
    await this.pool.until('patience ends', async () => this.nowMs >= endMs || (await holds()));
    return holds();
  }

  async start(device: Member): Promise<void> {
    if (device.isOn) return;
    this.note('starts', device);
    this.#startedMs.set(device, this.nowMs);
    await device.start();
    const { client } = device;
    await this.within(10_000, () => client.view.stage !== 'starting');
    // The sign-in ends after some months without a visit.
    if (client.view.stage === 'signedOut') {
      this.note('signs in', device);
      await device.signIn();
    }
    this.#noteId(device);
  }

  async stop(device: Member, how: 'stops' | 'loses power' = 'stops'): Promise<void> {
    if (!device.isOn) return;
    this.note(`${how}: ${this.describe(device)}`, device);
    await (how === 'stops' ? device.stop() : device.losePower());
  }

  async only(...devices: readonly Member[]): Promise<void> {
    for (const it of this.devices) if (!devices.includes(it)) await this.stop(it);
    for (const it of devices) await this.start(it);
  }

  async destroy(device: Member): Promise<void> {
    await this.stop(device, 'loses power');
    this.note('is destroyed', device);
    this.devices.splice(this.devices.indexOf(device), 1);
    this.destroyed.set(device, this.#ids.get(device) ?? '');
    for (const it of [device, 'a computer' as const, ...this.#mayBeTaken])
      this.promises.onDestroyed(it);
    this.#mayBeTaken.clear();
  }

  /** An empty device of the same person. */
  async further(of: Member, kind: 'computer' | 'phone'): Promise<Member> {
    const device = this.pool.furtherDevice(`${kind}${this.nextNumber()}`, of);
    this.note(`is a new device of the person of ${of.name}`, device);
    this.devices.push(device);
    await this.start(device);
    return device;
  }

  /** Gives the computer the files that a destroyed one had last. */
  rescue(from: Member, to: Member): void {
    this.note(`gets a rescue copy of ${from.name}`, to);
    cpSync(from.root, to.root, { recursive: true, preserveTimestamps: true });
    rmSync(join(to.root, '.rockpool'), { recursive: true, force: true });
    // The manual promises to recognise old copies for this long.
    this.promises.onRescued(sizesIn(treeOf(to.root)), this.nowMs - BIN_DAYS * DAY_MS);
  }

  /** What a phone lists. If it calls the list current, that is checked. */
  async listed(phone: Member): Promise<{ readonly sizes: Sizes; readonly isCurrent: boolean }> {
    const atMs = this.nowMs;
    // A search has all paths in one answer, and each file's name has a dot.
    const { rows, isCurrent, isPartial, notBackedUp } = await phone.list({ words: '.' });
    const sizes = new Map(rows.flatMap((it) => (it.kind === 'file' ? [[it.path, it.size]] : [])));
    // Otherwise the page says that the list may be out of date.
    const isSaid = isCurrent && !isPartial && phone.shown?.backupError !== 'unreachable';
    if (isSaid) {
      this.checked.listIsCurrent++;
      const reasons = this.promises.against(sizes, atMs, this.#startedMs.get(phone) ?? 0);
      this.deny(phone, 'calls its list current', reasons);
      // The page then says "Up to date".
      const isSaved = notBackedUp === 0 && !rows.some(({ isWaiting }) => isWaiting);
      if (isSaved) this.promises.onFound(sizes, this.nowMs);
    }
    return { sizes, isCurrent: isSaid };
  }

  #noteId(device: Member): void {
    this.#ids.set(device, device.client.view.me?.deviceId ?? '');
  }

  #check(device: Member): void {
    const { promises, nowMs } = this;
    const isDone = this.isDone(device);
    if (!device.isComputer) {
      if (!isDone || !promises.hasUnsafe(device)) return;
      if (this.#mayBeTaken.delete(device)) {
        promises.onHandedOver(device, 'a computer');
        return;
      }
      this.checked.backedUpByPhone++;
      this.note('says that its changes are backed up', device);
      promises.onBackedUp(device, nowMs);
      return;
    }
    // Programs that were written for 0.4.0 read this state.
    const isInStep = device.folders.joined.size > 0 && device.state === 'upToDate';
    const key = [isDone, isInStep, promises.revision, Math.floor(nowMs / COMPARE_MS)].join();
    if (this.#compared.get(device) === key) return;
    this.#compared.set(device, key);
    const tree = isDone || isInStep ? device.tree() : undefined;
    if (tree === undefined) return;
    const sizes = sizesIn(tree);
    this.checked.upToDate++;
    const damaged = [...sizes].filter(([path, size]) => tree[path] !== promises.textOf(size));
    this.deny(device, `says that it is up to date`, [
      ...promises.against(sizes, nowMs, this.#startedMs.get(device) ?? 0),
      ...damaged.map(([path]) => `${path} is damaged`),
    ]);
    if (!isDone) return;
    if (promises.hasUnsafe(device)) this.note('says that it is up to date', device);
    promises.onBackedUp(device, nowMs);
    promises.onFound(sizes, nowMs);
  }
}

function rowOf({ client, folders, folder }: Member) {
  return joinedRow(client.view, folders, folder);
}

function sizesIn(tree: Readonly<Record<string, string>>): Sizes {
  const files = Object.entries(tree).filter(([, text]) => text !== '/');
  return new Map(files.map(([path, text]) => [path, text.length]));
}

/** Undefined if the disk changes while it is read. */
export function sizesOn(computer: Member): Sizes | undefined {
  const tree = computer.tree();
  return tree && sizesIn(tree);
}
