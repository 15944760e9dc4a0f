// For the random test: what the parts of one run share.

import { Claims } from './folder-claims.ts';
import { Contents, labelsOf } from './folder-contents.ts';
import type { TestDevice, TestNetwork } from './folder-devices.ts';

const NAMES = ['a', 'b', 'c.txt'];

/** Mulberry32. */
export class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  below(count: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let x = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    x = (x + Math.imul(x ^ (x >>> 7), 61 | x)) ^ x;
    return ((x ^ (x >>> 14)) >>> 0) % count;
  }

  /** Undefined if there are no items. */
  pick<T>(items: readonly T[]): T | undefined {
    return items[this.below(Math.max(1, items.length))];
  }

  path(): string {
    return Array.from({ length: 1 + this.below(3) }, () => this.pick(NAMES)).join('/');
  }
}

export class Run {
  readonly network: TestNetwork;
  readonly contents = new Contents();
  readonly claims: Claims;
  readonly log: string[] = [];
  /** The first few. */
  readonly falseClaims = new Set<string>();
  /** A device has dropped what it knew, so the index may name content that no device has. */
  hasForgotten = false;
  readonly #beganMs = performance.now();

  constructor(network: TestNetwork) {
    this.network = network;
    this.claims = new Claims(network, this.contents, (text) => {
      if (this.falseClaims.size >= 3 || this.falseClaims.has(text)) return;
      this.falseClaims.add(text);
      this.log.push(`FALSE ${text}`);
    });
  }

  note(device: TestDevice, text: string): void {
    const atMs = Math.round(performance.now() - this.#beganMs);
    this.log.push(`${atMs} ms, device ${device.user[0]}: ${text}`);
  }

  /** For a failure: the steps, what each device has, and the changes that the first one knows. */
  async story(): Promise<string> {
    const { devices } = this.network;
    const ends = devices.map(({ user, root, state, folder: { failure, puller, scanner } }) => {
      const facts = [state, failure, [...puller.problems, ...scanner.problems], labelsOf(root)];
      return `device ${user[0]}: ${JSON.stringify(facts)}`;
    });
    const history = (await devices[0]?.folder.context.ledger.batches.history()) ?? [];
    const changes = history.flatMap(({ id, author, changes }) => {
      const by = `${id.slice(0, 4)} of ${this.network.deviceWith(author)?.user[0]}`;
      return changes.map((it) => {
        return `  ${it.path}: ${this.contents.labelOf(it) ?? 'deleted'} in ${by}, ${it.vector.join(' ')}`;
      });
    });
    return [...this.log, ...ends, ...changes.sort()].join('\n');
  }
}

/** One step on one device. It has dice of its own, so that what it finds on the disk does not shift the later steps. */
export interface Step {
  readonly run: Run;
  readonly device: TestDevice;
  readonly dice: Dice;
}
