// Decides which paths connections may use: any, or relays only if the person hides this device's address.
// That setting belongs to the device and is not sent anywhere.

import type { IcePaths, PeerConnectionPort, StorePort } from '../../base/ports.ts';
import { loadDeviceSettings, saveDeviceSettings } from '../../base/store/device-settings.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Text } from '../../base/text/wording.ts';
import { say } from '../texts.ts';
import { Relays, type RelaysDeps } from './relays.ts';

export interface PathChoiceDeps extends Omit<RelaysDeps, 'isUsable' | 'onRelays'> {
  readonly peers: PeerConnectionPort;
  readonly store: StorePort;
  readonly writer: RowWriter;
  stunUrls(): readonly string[];
  /** Relayed connections need the new credentials. */
  onCredentialsRenewed(): void;
  /** The allowed paths changed, so connections must be opened again. */
  onPathsChanged(): void;
}

export class PathChoice {
  readonly #deps: PathChoiceDeps;
  readonly #relays: Relays;
  #hidesAddress = false;

  constructor(deps: PathChoiceDeps) {
    this.#deps = deps;
    this.#relays = new Relays({
      ...deps,
      nowMs: () => deps.nowMs(),
      ask: (frame) => deps.ask(frame),
      isUsable: (url) => deps.peers.canRelay(url),
      onRelays: (change) => {
        if (change === 'renewed') deps.onCredentialsRenewed();
        else if (this.#hidesAddress) deps.onPathsChanged();
      },
    });
  }

  async load(): Promise<void> {
    this.#hidesAddress = (await loadDeviceSettings(this.#deps.store)).hidesAddress;
  }

  /**
   * Resolves when the servers have answered or refused the request for relays, and the platform has tested
   * its STUN servers.
   */
  async refresh(): Promise<void> {
    const { stun } = this.current() ?? { stun: [] };
    await Promise.all([this.#relays.refresh(), this.#deps.peers.prepare?.(stun)]);
  }

  get hidesAddress(): boolean {
    return this.#hidesAddress;
  }

  async hideAddress(hidesAddress: boolean): Promise<void> {
    if (hidesAddress === this.#hidesAddress) return;
    this.#hidesAddress = hidesAddress;
    this.#deps.onPathsChanged();
    await saveDeviceSettings(this.#deps.writer, { hidesAddress });
  }

  /** Undefined while no connection is allowed. */
  current(): IcePaths | undefined {
    const { turn } = this.#relays;
    if (!this.#hidesAddress) return { stun: this.#deps.stunUrls(), turn, relayOnly: false };
    return turn === undefined ? undefined : { stun: [], turn, relayOnly: true };
  }

  /** The text for the person if no device can be reached. */
  get cannotConnect(): Text | undefined {
    return this.lacksRelay ? say('cannotConnect') : undefined;
  }

  /** A relay is required and the servers have none. */
  get lacksRelay(): boolean {
    return this.#hidesAddress && this.#relays.isKnown && this.#relays.turn === undefined;
  }
}
