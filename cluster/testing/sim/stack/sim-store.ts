// The database of a simulated process: a ClusterVersionModel with delays and faults. The process may be killed between
// any two steps of an operation.

import type { Cursor, KeyRange, KeyValue, KeyValueStore, WriteOperation } from '@rockpool/storage';
import type { EventQueue } from '@rockpool/system/testing';
import { KEY_KIND } from '../../../src/format/store-key.ts';
import type { Random } from '../random.ts';
import { check } from '../violation.ts';
import { type ClusterVersionModel, flipABit, openModel } from './cluster-version-model.ts';
import type { DiskFaults } from './disk-faults.ts';
import type { ProcessLoop } from './process-loop.ts';

/** verify() pauses this many times. */
const TABLE_PARTS = 3;
const SNAPSHOTS_MAX = 2;

export interface SimStoreDeps {
  readonly queue: EventQueue;
  readonly loop: ProcessLoop;
  readonly model: ClusterVersionModel;
  readonly faults: DiskFaults;
  readonly random: Random;
  /** The maximum number of rows per page. */
  readonly pageRows: number;
  /** Called between any two steps of an operation; the process may be dead afterwards. */
  readonly betweenSteps: () => void;
  /**
   * Called for each batch before it is written, with the kinds of its records; the process may be dead
   * afterwards.
   */
  readonly writing: (kinds: ReadonlySet<number>) => void;
}

export class SimStore implements KeyValueStore {
  readonly #deps: SimStoreDeps;
  readonly #database: KeyValueStore;
  readonly #reads = new Set<Promise<void>>();
  /** Open snapshots; each uses memory until its receiver has finished. */
  #snapshots = 0;
  /** A backup reads one more for each group. */
  backupSnapshots = 0;
  /** Sent to the disk and not known to be durable. */
  #inFlight: readonly WriteOperation[] | undefined;

  constructor(deps: SimStoreDeps) {
    this.#deps = deps;
    this.#database = openModel(deps.model, deps.pageRows);
  }

  async getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    const { faults, random } = this.#deps;
    const read = this.#step();
    this.#reads.add(read);
    await read;
    this.#reads.delete(read);
    const values = [...(await this.#database.getMany(keys))];
    const at = values.findIndex((value) => value !== undefined && value.length > 0);
    const victim = values[at];
    if (victim !== undefined && faults.takeReadFlip()) values[at] = flipABit(victim, random);
    return values;
  }

  cursor(range: KeyRange): Cursor {
    const cursor = this.#database.cursor(range);
    // Reading a whole state machine starts with the applied index.
    const isOfSnapshot = range.from[0] === KEY_KIND.applied;
    if (isOfSnapshot) this.#snapshots += 1;
    const isBounded = this.#snapshots <= SNAPSHOTS_MAX + this.backupSnapshots;
    check(
      isBounded,
      'bounds',
      () =>
        `${this.#snapshots} snapshots are read at the same time, but at most ${SNAPSHOTS_MAX} are allowed`,
    );
    const close = async (): Promise<void> => {
      if (isOfSnapshot) this.#snapshots -= 1;
      await cursor.close();
    };
    const next = async (limit: number): Promise<readonly KeyValue[]> => {
      await this.#step();
      return await cursor.next(limit);
    };
    return { ...cursor, next, close };
  }

  async write(operations: readonly WriteOperation[]): Promise<void> {
    const { queue, loop, faults, model } = this.#deps;
    await this.#step();
    this.#inFlight = operations;
    const done = Promise.withResolvers<void>();
    queue.after(faults.writeMs(), () => {
      if (!loop.isAlive || faults.isStalled) return;
      const error = faults.writeError();
      if (error !== undefined) {
        loop.enter(() => done.reject(error));
        return;
      }
      model.append(operations);
      this.#inFlight = undefined;
      this.#deps.betweenSteps();
      loop.enter(done.resolve);
    });
    this.#deps.writing(new Set(operations.map(({ key }) => key[0] ?? 0)));
    await done.promise;
  }

  async verify(pause: () => Promise<unknown> = async () => {}): Promise<void> {
    for (let part = 0; part < TABLE_PARTS; part += 1) {
      await this.#step();
      await this.#database.verify();
      await pause();
    }
  }

  /** LevelDB answers the reads that have begun before it closes. */
  async close(): Promise<void> {
    await this.#step();
    await Promise.all(this.#reads);
  }

  /** The process is dead: returns what happened to the batch that was being written. */
  ended(): 'nothing' | 'lost' | 'torn' | 'written' {
    const { model, random } = this.#deps;
    const batch = this.#inFlight;
    if (batch === undefined) return 'nothing';
    this.#inFlight = undefined;
    const fate = random.pick(['lost', 'torn', 'written'] as const);
    // A torn record has a wrong checksum; at the end of the log LevelDB treats it as never written.
    if (fate === 'written') model.append(batch);
    return fate;
  }

  /** Never resolves once the process is dead. */
  #step(): Promise<void> {
    this.#deps.betweenSteps();
    if (!this.#deps.loop.isAlive) return new Promise(() => {});
    return this.#deps.faults.readDelay(this.#deps.loop);
  }
}
