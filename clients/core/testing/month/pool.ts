// One pool of a run, with the facts that the model has about it.

import type { PoolView } from '../../src/index.ts';
import type { Device } from './device.ts';
import { Facts } from './model/facts.ts';
import { Copies } from './model/kept.ts';
import type { PoolName } from './steps.ts';

export class Pool {
  readonly name: PoolName;
  readonly facts: Facts;
  readonly copies: Copies;
  /** Undefined until somebody has made it. */
  id: string | undefined;

  constructor(name: PoolName, nowMs: () => number) {
    this.name = name;
    this.facts = new Facts(nowMs);
    this.copies = new Copies(this.facts);
  }

  viewOn(device: Device): PoolView | undefined {
    return device.isOn ? device.rockpool.view().pools.find(({ id }) => id === this.id) : undefined;
  }
}
