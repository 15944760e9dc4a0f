// Runs the agent's receiver for the person's own devices. `rockpool nearby on` turns the receiver on, and the setting
// survives restarts.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Platform, Rockpool } from '@rockpool/client-core';
import { Log, loadAccount } from '@rockpool/client-core';
import {
  concatBytes,
  decodeCbor,
  deviceId,
  encodeCbor,
  fromHex,
  lines,
  map,
  oneOf,
  signInput,
  toHex,
} from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';
import { type Failure, failureOf } from '../../platform/failure.ts';
import type { OwnDevice, Self } from './greeting.ts';
import type { Pace } from './wire.ts';

const ROW = 'agent/nearby';
const ROW_BYTES_MAX = 20_000;
const rowSchema = map({ v: oneOf(1), directory: lines(ROW_BYTES_MAX) });

type NearbyUpdate = { readonly from: string } & (
  | { readonly path: string }
  | { readonly failure: Failure }
);

interface NearbyState {
  /** This is the name under which other devices see this device. */
  readonly name: string;
  /** `directory` and `port` are set while the receiver runs. */
  readonly directory?: string;
  readonly port?: number;
}

export class OwnReceiver {
  readonly device: OwnDevice;
  readonly #platform: Platform;
  readonly #rockpool: Rockpool;
  readonly #tell: (update: NearbyUpdate) => void;
  #running:
    | { readonly directory: string; readonly port: number; stop(): Promise<void> }
    | undefined;
  readonly #changes = new SerialQueue();

  constructor(platform: Platform, rockpool: Rockpool, tell: (update: NearbyUpdate) => void) {
    this.#platform = platform;
    this.#rockpool = rockpool;
    this.device = ownDevice(platform, rockpool);
    this.#tell = tell;
  }

  /** Starts the receiver if the stored setting is on. Must be called after the sign-in. */
  async load(): Promise<void> {
    const row = await this.#platform.store.get(ROW);
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    if (decoded?.ok) await this.#use(decoded.value.directory);
  }

  stop(): Promise<unknown> {
    return this.#use(null);
  }

  /**
   * Starts receiving into `directory`, or stops receiving if `directory` is null, and returns the resulting state. If
   * `directory` is omitted, nothing changes.
   */
  async answer({ directory }: { readonly directory?: string | null }): Promise<NearbyState> {
    if (directory !== undefined) {
      const row = directory === null ? undefined : { v: 1, directory };
      if (row && rowSchema(row)) throw new AgentError('SAVE_FAILED', directory ?? '');
      await this.#platform.store.write([[ROW, row && encodeCbor(row)]]);
      await this.#use(directory);
    }
    const running = this.#running;
    return {
      name: this.#name(),
      ...(running && { directory: running.directory, port: running.port }),
    };
  }

  /** Returns the identity that this device presents to the other side of a transfer. */
  self(): Self {
    const { transferLimits } = this.#platform;
    const pace: Pace = async (direction, bytes) => {
      if (transferLimits?.isPaused) throw new AgentError('NEARBY_PAUSED');
      await transferLimits?.acquire(direction, bytes);
    };
    return { name: this.#name(), device: this.device, pace };
  }

  readonly watchNetwork = (changed: () => void) => this.#platform.network.watch(changed);

  #name(): string {
    const own = this.#rockpool.view().me?.devices.find(({ isThis }) => isThis);
    return own?.name ?? this.#platform.deviceName ?? '';
  }

  #use(directory: string | null): Promise<unknown> {
    return this.#changes.run(async () => {
      await this.#running?.stop();
      this.#running = undefined;
      if (directory !== null) this.#running = await this.#start(directory);
    });
  }

  async #start(directory: string) {
    // These modules are imported lazily, because most agents never need them.
    const { OWN_PORT, startReceiver } = await import('./receiver.ts');
    const { advertise } = await import('./discovery.ts');
    const self = this.self();
    const { port, close } = await startReceiver({
      self,
      usualPort: OWN_PORT,
      directory,
      onSaved: (_item, path, from) => this.#tell({ from: from.name, path }),
      onEnd: (from, { error }) => {
        const failure = failureOf(error);
        if (failure !== undefined) this.#tell({ from: from.name, failure });
        else if (error !== undefined)
          new Log(this.#platform.log, 'nearby').error('Receiving has failed.', error);
      },
    });
    const withdraw = advertise({ name: self.name, port, isOpen: false }, this.watchNetwork);
    const stop = () => {
      withdraw();
      return close();
    };
    return { directory, port, stop };
  }
}

const POINT_BYTES = 65;

/**
 * Returns functions that prove that this agent is one of its person's devices, and that check such proofs from other
 * devices. Neither function needs a server.
 */
export function ownDevice({ store, keys, crypto, clock }: Platform, rockpool: Rockpool): OwnDevice {
  const inputOf = (challenge: string) =>
    signInput('nearby', fromHex(challenge) ?? new Uint8Array(0));
  return {
    async prove(challenge) {
      const name = (await loadAccount(store))?.keys ?? '';
      const own = await keys.load(name);
      return own ? toHex(concatBytes(own.sign, await keys.sign(name, inputOf(challenge)))) : '';
    },
    async check(challenge, proof) {
      const bytes = fromHex(proof) ?? new Uint8Array(0);
      const [point, signature] = [bytes.subarray(0, POINT_BYTES), bytes.subarray(POINT_BYTES)];
      const id = toHex(deviceId(point));
      const device = rockpool.view().me?.devices.find((it) => it.deviceId === id);
      if (device === undefined || device.isTemporary || device.expiryMs < clock.nowMs())
        return null;
      const isValid = await crypto
        .verifyP256(point, inputOf(challenge), signature)
        .catch(() => false);
      return isValid ? (device.name ?? 'your device') : null;
    },
  };
}
