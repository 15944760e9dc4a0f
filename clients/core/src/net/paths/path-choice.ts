// Decides which paths connections may use: all paths, or only relays if the user hides this device's address. That
// setting belongs to the device and is not sent anywhere.

import type { IcePaths, PeerConnectionPort, StorePort } from '../../base/ports.ts';
import { loadDeviceSettings, saveDeviceSettings } from '../../base/store/device-settings.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import type { Text } from '../../base/text/wording.ts';
import { say } from '../texts.ts';
import { TurnServers, type TurnServersDeps } from './relays.ts';

export interface PathChoiceDeps extends Omit<TurnServersDeps, 'isUsable' | 'onRelays'> {
  readonly peers: PeerConnectionPort;
  readonly store: StorePort;
  readonly writer: RowWriter;
  stunUrls(): readonly string[];
  /** Called when the TURN credentials have been renewed, because relayed connections need the new credentials. */
  onCredentialsRenewed(): void;
  /** Called when the allowed paths have changed, so that connections must be opened again. */
  onPathsChanged(): void;
}

export class PathChoice {
  readonly #deps: PathChoiceDeps;
  readonly #relays: TurnServers;
  #hidesAddress = false;

  constructor(deps: PathChoiceDeps) {
    this.#deps = deps;
    this.#relays = new TurnServers({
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

  /** Returns the allowed paths, or undefined while no connection is allowed. */
  current(): IcePaths | undefined {
    const { turn } = this.#relays;
    if (!this.#hidesAddress) return { stun: this.#deps.stunUrls(), turn, relayOnly: false };
    return turn === undefined ? undefined : { stun: [], turn, relayOnly: true };
  }

  /** Returns a message for the user if no connection is possible: the address is hidden, and there is no TURN relay. */
  get cannotConnect(): Text | undefined {
    return this.lacksRelay ? say('cannotConnect') : undefined;
  }

  /** True if this device requires a TURN relay and the servers offer no relay. */
  get lacksRelay(): boolean {
    return this.#hidesAddress && this.#relays.isKnown && this.#relays.turn === undefined;
  }
}
