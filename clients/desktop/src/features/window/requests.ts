// Handles the requests of `rockpool open`. The agent listens for windows only from the first such request on.

import { join } from 'node:path';
import { INSTALLATION } from '@rockpool/cli';
import type { Platform, Rockpool } from '@rockpool/client-core';
import type { Caller } from '../../agent/control-server.ts';
import type { WindowRequest } from '../../control/messages.ts';
import type { WindowServer } from './window-server.ts';

export class WindowRequests {
  readonly #rockpool: Rockpool;
  readonly #platform: Platform;
  readonly #used = new WeakMap<AbortSignal, Promise<boolean>>();
  #server: Promise<WindowServer> | undefined;

  constructor(rockpool: Rockpool, platform: Platform) {
    this.#rockpool = rockpool;
    this.#platform = platform;
  }

  async answer(request: WindowRequest, { gone }: Caller): Promise<unknown> {
    // The command cannot send the signal: in another container, the same process id means another process.
    if (request.op === 'quit') return process.kill(process.pid, 'SIGTERM');
    if (request.op === 'windowOpened') return (await this.#used.get(gone)) ?? false;
    this.#server ??= this.#start().catch((error) => {
      this.#server = undefined;
      throw error;
    });
    const { address, used } = (await this.#server).invite(request.fragment);
    this.#used.set(gone, used);
    return address;
  }

  async close(): Promise<void> {
    await (await this.#server?.catch(() => undefined))?.close();
  }

  async #start(): Promise<WindowServer> {
    const { WindowServer } = await import('./window-server.ts');
    const { store, clock, sockets } = this.#platform;
    const webDirectory = join(INSTALLATION, 'clients', 'web', 'dist');
    const { origin } = sockets;
    return WindowServer.start({ rockpool: this.#rockpool, store, clock, origin, webDirectory });
  }
}
