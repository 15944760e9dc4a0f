// Clients that read, write and swap at random nodes. They record all operations with times and results.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Call,
  KvNodeClient,
  KvRefusal,
  type Operation,
  type Random,
  type Value,
} from '@rockpool/cluster/testing';
import type { ChaosCluster } from './chaos-cluster.ts';

const CLIENTS = 9;
/** One slot in each of three groups. */
export const SLOTS = [0, 20_000, 45_000] as const;
const HOT_KEYS_OF_SLOT = 2;
/** After this many calls a new key replaces a hot key, because long histories of one key take too long to check. */
const CALLS_OF_KEY_MAX = 400;
const ANSWER_TIMEOUT_MS = 6_000;
const OPEN_TIMEOUT_MS = 500;
const AFTER_REFUSAL_MS = 40;
/** Far longer than an election, and shorter than the minute after which votes move. */
const SERVED_MS_MAX = 45_000;
const AFTER_CALL_MS = 10;

/** An acknowledged row that is written only once, so every replica must have it at the end. */
export interface KeptRow {
  readonly slot: number;
  readonly key: string;
  readonly value: string;
}

interface HotKey {
  name: string;
  calls: number;
  /** Recent values, which the next swap may expect. */
  recent: string[];
}

export class Clients {
  readonly history: Operation[] = [];
  readonly kept: KeptRow[] = [];
  refused = 0;
  unknown = 0;
  /** The longest time between two acknowledged writes. */
  longestGap = { fromMs: 0, toMs: 0 };
  readonly #cluster: ChaosCluster;
  readonly #random: Random;
  readonly #hotNames: { readonly slot: number; readonly name: string }[] = [];
  readonly #hot: readonly { readonly slot: number; readonly key: HotKey }[];
  #made = 0;
  #lastCommitAt = performance.now();

  constructor(cluster: ChaosCluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
    this.#hot = SLOTS.flatMap((slot) =>
      Array.from({ length: HOT_KEYS_OF_SLOT }, () => ({ slot, key: this.#newKey(slot) })),
    );
  }

  get answered(): number {
    return this.history.length - this.unknown;
  }

  /** All hot keys of the slot, which many clients use. */
  keysOf(slot: number): readonly string[] {
    return this.#hotNames.filter((hot) => hot.slot === slot).map(({ name }) => name);
  }

  async work(signal: AbortSignal): Promise<void> {
    await Promise.all(
      Array.from({ length: CLIENTS }, (_, at) => this.#client(this.#random.fork(`${at}`), signal)),
    );
    this.#committed(performance.now());
  }

  /** Calls a node. Records the operation in the history, unless the node refuses it. */
  async call(node: number, slot: number, key: string, call: Call): Promise<Operation | undefined> {
    const opening = KvNodeClient.open(this.#cluster.socketOf(node), slot);
    const client = await withTimeout(OPEN_TIMEOUT_MS, opening, (late) => late.close());
    const invokedAt = performance.now();
    const add = (outcome: Operation['outcome']): Operation => {
      const operation = { key, call, invokedAt, outcome };
      this.history.push(operation);
      return operation;
    };
    try {
      const found = await withTimeout(ANSWER_TIMEOUT_MS, execute(client, key, call));
      return add({ returnedAt: performance.now(), found });
    } catch (error) {
      // A refused call must not have any effect. Because it is not recorded, its value would count as a violation.
      if (error instanceof KvRefusal) {
        this.refused += 1;
        return undefined;
      }
      this.unknown += 1;
      return add(undefined);
    } finally {
      client.close();
    }
  }

  /** Rejects unless each of these nodes becomes ready, and acknowledges a new row in each slot. */
  async requireService(nodes: readonly number[]): Promise<void> {
    const untilMs = performance.now() + SERVED_MS_MAX;
    const serves = async (node: number, slot: number) =>
      (await this.#writeRow(node, slot)) && (await this.#cluster.stateOf(node)).ready;
    for (const node of nodes) {
      for (const slot of SLOTS) {
        // The node may still be starting after the previous fault.
        while (!(await serves(node, slot).catch(() => false))) {
          if (performance.now() > untilMs) throw new Error(`node ${node + 1} does not serve`);
          await sleep(AFTER_REFUSAL_MS);
        }
      }
    }
  }

  async #client(random: Random, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const node = random.pick(this.#cluster.nodes);
      try {
        const isDone = random.chance(0.2)
          ? await this.#writeRow(node, random.pick(SLOTS))
          : await this.#useHotKey(node, random);
        await sleep(isDone ? AFTER_CALL_MS : AFTER_REFUSAL_MS);
      } catch {
        // The node is down or does not take connections; nothing was sent.
        await sleep(AFTER_REFUSAL_MS);
      }
    }
  }

  async #writeRow(node: number, slot: number): Promise<boolean> {
    const row = { slot, key: this.#newName('row'), value: this.#newName('value') };
    const done = await this.call(node, slot, row.key, { kind: 'put', value: row.value });
    if (done?.outcome === undefined) return false;
    this.#committed(done.outcome.returnedAt);
    this.kept.push(row);
    return true;
  }

  async #useHotKey(node: number, random: Random): Promise<boolean> {
    const { slot, key } = random.pick(this.#hot);
    if (key.calls >= CALLS_OF_KEY_MAX) Object.assign(key, this.#newKey(slot));
    key.calls += 1;
    const call = this.#nextCall(key, random);
    const done = await this.call(node, slot, key.name, call);
    if (done?.outcome === undefined) return false;
    if (call.kind === 'read' && done.outcome.found !== undefined) key.recent = [done.outcome.found];
    if (call.kind !== 'read') this.#committed(done.outcome.returnedAt);
    return true;
  }

  #nextCall(key: HotKey, random: Random): Call {
    if (random.chance(0.4)) return { kind: 'read' };
    const value = this.#newName('value');
    const expected = key.recent.at(-1);
    key.recent = [value];
    return random.chance(0.5) ? { kind: 'put', value } : { kind: 'swap', expected, value };
  }

  #committed(atMs: number): void {
    const { fromMs, toMs } = this.longestGap;
    if (atMs - this.#lastCommitAt > toMs - fromMs) {
      this.longestGap = { fromMs: this.#lastCommitAt, toMs: atMs };
    }
    this.#lastCommitAt = Math.max(this.#lastCommitAt, atMs);
  }

  #newKey(slot: number): HotKey {
    const name = this.#newName('key');
    this.#hotNames.push({ slot, name });
    return { name, calls: 0, recent: [] };
  }

  #newName(of: string): string {
    this.#made += 1;
    return `${of}-${this.#made}`;
  }
}

async function execute(client: KvNodeClient, name: string, call: Call): Promise<Value> {
  const key = Buffer.from(name);
  if (call.kind === 'read') return (await client.read(key))?.toString();
  const value = Buffer.from(call.value);
  if (call.kind === 'swap') {
    const expected = call.expected === undefined ? undefined : Buffer.from(call.expected);
    return (await client.swap(key, expected, value))?.toString();
  }
  await client.put(key, value);
  return undefined;
}

async function withTimeout<Result>(
  timeoutMs: number,
  doing: Promise<Result>,
  dropLate: (result: Result) => void = () => {},
): Promise<Result> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    reject(new Error(`no answer in ${timeoutMs} ms`));
    doing.then(dropLate, () => {});
  }, timeoutMs);
  try {
    return await Promise.race([doing, late]);
  } finally {
    clearTimeout(timer);
  }
}
