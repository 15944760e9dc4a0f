// Runs after each authentication: reads what this device has missed, and does the work that became due meanwhile.

import type { Scope } from '../base/scope.ts';
import type { BufferedFrames } from './buffered-frames.ts';
import type { ChainFollower } from './chain-follower.ts';
import type { DeviceExpiry } from './device-expiry.ts';
import type { AttemptResult, Retries } from './retries.ts';
import type { SignedInDeps } from './signed-in.ts';
import type { WatchList } from './watch-list.ts';

interface CatchUpDeps {
  readonly engine: SignedInDeps;
  readonly scope: Scope;
  readonly frames: BufferedFrames;
  readonly watchList: WatchList;
  readonly follower: ChainFollower;
  readonly expiry: DeviceExpiry;
  readonly retries: Retries;
  background(work: Promise<unknown>): void;
}

export class CatchUp {
  isDone = false;
  /** Resolves when the current socket has subscribed to this device's pools, and the TURN servers are known. */
  seesPeers: Promise<unknown> = Promise.resolve();
  /** Resolves when the current socket has sent the node the list of pools whose events this device wants. */
  #watchListSent = Promise.resolve();
  readonly #deps: CatchUpDeps;

  constructor(deps: CatchUpDeps) {
    this.#deps = deps;
  }

  /** Must be called each time that a node has accepted this device. */
  start(): void {
    const { engine, frames, watchList, retries, background } = this.#deps;
    engine.mesh.dropUnfinishedLists();
    for (const plugin of engine.features.plugins()) plugin.onOnline?.();
    engine.signedIn?.mailbox.onOnline();
    this.isDone = false;
    engine.signedIn?.connected.onOnline();
    engine.signedIn?.sleep.checkDue();
    // Some peers are reachable only through a relay, so frames about peers are buffered until the relays are known.
    const hasRelays = frames.holdUntil(engine.paths.refresh());
    this.#watchListSent = watchList.sendAndWait();
    this.seesPeers = Promise.all([hasRelays, this.#watchListSent]);
    background(hasRelays);
    background(retries.run('all', () => this.#readChains()));
  }

  async #readChains(): Promise<AttemptResult> {
    const { engine, follower, expiry, scope } = this.#deps;
    const refused = await follower.readAll(this.#watchListSent);
    if (scope.isClosed) return undefined;
    if (refused === undefined)
      for (const plugin of engine.features.plugins()) plugin.onPoolsRead?.();
    if (refused === undefined) engine.signedIn?.mailbox.onPoolsRead();
    await expiry.check();
    await engine.signedIn?.followUp.run();
    await engine.names.shareDevice();
    await follower.readMembersOfSmallPools();
    if (refused === undefined) engine.signedIn?.mailbox.onMembersRead();
    this.isDone = refused === undefined;
    engine.signedIn?.sleep.onChainsRead();
    // Without a connection no retry is needed, because the next authentication runs the whole catch-up again.
    return refused === 'offline' ? undefined : refused;
  }
}
