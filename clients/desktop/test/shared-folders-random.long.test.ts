// Two or three devices change the same tree at random, lose their connections and are killed. A seed fixes what the people
// do; the timing of the disk still varies. More: FOLDER_SEEDS=1-500 FOLDER_STEPS=300 npx node THIS_FILE
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import t from 'tap';
import { type TestDevice, TestNetwork, treeOf } from './kit/folder-devices.ts';

/** Seeds that have found a fault. */
const KEPT_SEEDS: readonly number[] = [];
const [FIRST = 1, LAST = 4] = process.env['FOLDER_SEEDS']?.split('-').map(Number) ?? [];
const STEPS = Number(process.env['FOLDER_STEPS'] ?? 80);
const NAMES = ['a', 'b', 'c.txt'];
/** Is never changed, so that no folder counts as emptied. */
const LASTING = 'lasting';
const LARGE_BYTES = 600_000;

class Run {
  /** Contents that somebody has written, and that nobody who had them has replaced or deleted. */
  readonly due = new Set<string>();
  readonly log: string[] = [];
  readonly #network: TestNetwork;
  #state: number;
  #written = 0;

  constructor(network: TestNetwork, seed: number) {
    this.#network = network;
    this.#state = seed;
  }

  /** Mulberry32. */
  below(count: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let x = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    x = (x + Math.imul(x ^ (x >>> 7), 61 | x)) ^ x;
    return ((x ^ (x >>> 14)) >>> 0) % count;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  async step(): Promise<void> {
    const network = this.#network;
    const [device, other] = [this.pick(network.devices), this.pick(network.devices)];
    const [choice, number] = [this.below(20), this.below(60)];
    this.log.push(`${device.id[1]} ${other.id[1]} ${choice}`);
    if (choice < 12) this.#change(device, choice);
    else if (choice < 13) network.cut(device, other);
    else if (choice < 14) this.#killAfter(device, number);
    else if (choice < 17) {
      for (const it of [device, other]) if (!it.isRunning) await it.start();
      for (const it of choice < 15 ? [other] : network.devices) network.connect(device, it);
    } else await sleep(number);
    await sleep(this.below(4));
  }

  /** The device dies between two calls of the file system. */
  #killAfter(device: TestDevice, calls: number): void {
    let left = calls;
    device.onDisk = (path) => {
      if (left-- === 0) device.kill();
      return path;
    };
  }

  #change(device: TestDevice, choice: number): void {
    const fresh = () => Array.from({ length: 1 + this.below(3) }, () => this.pick(NAMES)).join('/');
    const present = Object.keys(treeOf(device.root)).filter((path) => path !== LASTING);
    const [to, at] = [fresh(), this.below(1000)];
    const path = present[at % present.length] ?? to;
    const stat = lstatSync(device.at(path), { throwIfNoEntry: false });
    this.log.push(`  ${path} ${to} v${this.#written + 1}`);
    if (choice < 3) this.#write(device, this.#cleared(device, to));
    else if (choice < 6)
      this.#write(
        device,
        stat?.isFile() ? this.#released(device, path) : this.#cleared(device, to),
      );
    else if (choice < 7) this.#cleared(device, path);
    else if (choice < 9) {
      const isNested = `${to}/`.startsWith(`${path}/`) || path.startsWith(`${to}/`);
      if (stat && !isNested) renameSync(device.at(path), device.at(this.#cleared(device, to)));
    } else if (choice < 10) mkdirSync(device.at(this.#cleared(device, to)));
    else if (choice < 11) symlinkSync('../outside', device.at(this.#cleared(device, to)));
    else if (stat?.isFile()) chmodSync(device.at(path), stat.mode ^ 0o100);
  }

  #write(device: TestDevice, path: string): void {
    const name = `v${++this.#written};`;
    this.due.add(name);
    device.write(path, this.below(8) === 0 ? name.padEnd(LARGE_BYTES, '.') : name);
    // The clocks of the devices differ by years.
    utimesSync(device.at(path), 0, this.below(2 ** 31));
  }

  #released(device: TestDevice, path: string): string {
    const stat = lstatSync(device.at(path), { throwIfNoEntry: false });
    const texts = stat?.isDirectory() ? Object.values(treeOf(device.at(path))) : [];
    if (stat?.isFile()) texts.push(readFileSync(device.at(path), 'latin1'));
    for (const text of texts) this.due.delete(nameIn(text));
    return path;
  }

  /** Makes the folders above the path, and deletes what is in the way. */
  #cleared(device: TestDevice, path: string): string {
    const parent = dirname(path);
    if (parent !== '.' && treeOf(device.root)[parent] !== '/')
      mkdirSync(device.at(this.#cleared(device, parent)));
    rmSync(device.at(this.#released(device, path)), { recursive: true, force: true });
    return path;
  }
}

function nameIn(text: string): string {
  return text.slice(0, text.indexOf(';') + 1);
}

t.setTimeout(60_000 * (LAST - FIRST + 1 + KEPT_SEEDS.length));
const drawn = Array.from({ length: LAST - FIRST + 1 }, (_, at) => FIRST + at);
for (const seed of new Set([...drawn, ...KEPT_SEEDS])) {
  t.test(
    `[FOLD-4] [FOLD-6] seed ${seed} ends with equal trees and loses no content`,
    { timeout: 120_000 },
    async (t) => {
      const network = new TestNetwork(mkdtempSync(join(tmpdir(), 'rockpool-')));
      t.teardown(async () => {
        await network.stop();
        rmSync(network.directory, { recursive: true });
      });
      mkdirSync(join(network.directory, 'outside'));
      for (let count = 0; count < 2 + (seed % 2); count++) {
        const device = await network.add();
        device.write(LASTING, '');
        await device.join();
      }
      const { devices } = network;
      const connectAll = () => devices.map((a) => devices.map((b) => network.connect(a, b)));
      connectAll();
      await network.agree();
      const run = new Run(network, seed);
      for (let step = 0; step < STEPS; step++) await run.step();
      for (const device of devices) {
        device.onDisk = (path) => path;
        if (!device.isRunning) await device.start();
      }
      connectAll();
      const contents = Object.values(await network.agree());
      const kept = new Set(contents.map(nameIn));
      t.strictSame(
        [...run.due].filter((name) => !kept.has(name)),
        [],
        'nothing is lost',
        { steps: run.log.join('|') },
      );
      t.strictSame(
        contents.filter((it) => !/^(|\/|-> \.\.\/outside|v\d+;(\.{599990,})?\*?)$/.test(it)),
        [],
        'nothing is damaged',
      );
      t.strictSame(treeOf(join(network.directory, 'outside')), {}, 'nothing went through a link');
    },
  );
}
