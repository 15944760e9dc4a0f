// Serves the agent's engine to its windows.

import type { Rockpool, StorePort } from '@rockpool/client-core';
import { Host } from '@rockpool/client-core/remote';
import type { RequestHandler } from '../../agent/control-server.ts';
import { PageServer, type PageServerOptions } from './page-server.ts';
import { PageValues } from './page-values.ts';
import { serveWindow } from './window-guest.ts';

export interface WindowServerOptions extends Omit<PageServerOptions, 'admit'> {
  readonly rockpool: Rockpool;
  readonly answerWindow: RequestHandler;
  readonly store: StorePort;
  /** The address of the web client. */
  readonly origin: string;
}

export class WindowServer {
  readonly #pages: PageServer;
  readonly #host: Host;
  readonly #values: PageValues;

  private constructor(pages: PageServer, host: Host, values: PageValues) {
    this.#pages = pages;
    this.#host = host;
    this.#values = values;
  }

  static async start(options: WindowServerOptions): Promise<WindowServer> {
    const values = await PageValues.load(options.store, options.clock);
    const host = new Host(options.rockpool, () => {});
    const pages = await PageServer.start({
      ...options,
      admit: (socket, admission) => serveWindow(socket, admission, { ...options, host, values }),
    }).catch((error) => {
      host.close();
      throw error;
    });
    return new WindowServer(pages, host, values);
  }

  invite(fragment?: string): ReturnType<PageServer['invite']> {
    return this.#pages.invite(fragment);
  }

  close(): Promise<void> {
    return this.#pages.close(() => {
      this.#host.close();
      return this.#values.write();
    });
  }
}
