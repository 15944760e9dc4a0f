// Connects the engine's tab with its client tabs. Each connection is a separate broadcast channel, and a Web Lock shows
// that the client tab still exists.

import type { Rockpool } from '@rockpool/client-core';
import { type Channel, EngineClient, EngineServer } from '@rockpool/client-core/remote';

export interface SharedEngine {
  readonly rockpool: Rockpool;
  readonly blobs: { asFile(name: string): Promise<File | undefined> };
}

type Locks = Pick<LockManager, 'request'>;

export class EngineTab extends EngineServer {
  readonly asFile: (name: unknown) => Promise<File | undefined>;

  constructor({ rockpool, blobs }: SharedEngine, onChange: () => void) {
    super(rockpool, onChange);
    this.asFile = (name) => blobs.asFile(name as string);
  }

  admitTab(name: string, locks: Locks): void {
    const dismiss = this.admit(channelNamed(name), { asFile: this.asFile, ping: () => {} });
    // The lock is granted once the client tab has gone, no matter how that tab ended.
    void locks.request(name, dismiss);
  }
}

export interface ClientOptions {
  /** The term id from the announcement of the engine's tab. */
  readonly term: string;
  readonly locks: Locks;
  /** Tells the engine's tab the name of the connection's channel. */
  join(link: string): void;
  onChange(): void;
}

/**
 * The connection counts as broken after this many checks without a view, because the request to join or the first view
 * may be lost.
 */
const CHECKS_WITHOUT_VIEW_MAX = 8;

export class ClientTab extends EngineClient {
  readonly term: string;
  readonly #closed = Promise.withResolvers<void>();
  #checksWithoutView = 0;

  constructor({ term, locks, join, onChange }: ClientOptions) {
    const name = `rockpool-guest/${crypto.randomUUID()}`;
    super(channelNamed(name), onChange);
    this.term = term;
    void locks.request(name, () => {
      join(name);
      return this.#closed.promise;
    });
  }

  /** Returns false if the connection has lost a message. Sends a ping, so that a loss is noticed while idle too. */
  check(): boolean {
    if (this.view() === undefined) return ++this.#checksWithoutView <= CHECKS_WITHOUT_VIEW_MAX;
    // A failed ping is ignored, because the connection closes itself if the other tab has gone.
    this.rpc.call('ping').catch(() => {});
    return !this.rpc.isClosed;
  }

  asFile(name: string) {
    return this.rpc.call('asFile', name) as Promise<File | undefined>;
  }

  override close(): void {
    super.close();
    this.#closed.resolve();
  }
}

/** Exactly two tabs open the channel with a given name, so the broadcast channel is a point-to-point connection. */
function channelNamed(name: string): Channel {
  const channel = new BroadcastChannel(name);
  return {
    post: (packet) => channel.postMessage(packet),
    listen(receive) {
      channel.onmessage = ({ data }) => receive(data);
    },
    close: () => channel.close(),
  };
}
