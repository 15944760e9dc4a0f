// Serves the agent's engine to its windows.

import type { Rockpool, StorePort } from '@rockpool/client-core';
import { EngineServer } from '@rockpool/client-core/remote';
import type { RequestHandler } from '../../agent/control-server.ts';
import { PageServer, type PageServerOptions } from './page-server.ts';
import { PageValues } from './page-values.ts';
import { serveWindow } from './window-client.ts';

export interface WindowServerOptions extends Omit<PageServerOptions, 'admit'> {
  readonly rockpool: Rockpool;
  readonly answerWindow: RequestHandler;
  readonly store: StorePort;
  /** This is the origin of the web client on the servers. */
  readonly origin: string;
  /** Called when the result of `now` has changed. */
  onChange?(): void;
}

export interface WindowsNow {
  readonly areOpen: boolean;
  readonly values: Readonly<Record<string, string>>;
}

export class WindowServer {
  readonly #pages: PageServer;
  readonly #server: EngineServer;
  readonly #values: PageValues;
  readonly #open: ReadonlySet<object>;

  private constructor(
    pages: PageServer,
    server: EngineServer,
    values: PageValues,
    open: ReadonlySet<object>,
  ) {
    this.#pages = pages;
    this.#server = server;
    this.#values = values;
    this.#open = open;
  }

  static async start(options: WindowServerOptions): Promise<WindowServer> {
    const values = await PageValues.load(options.store, options.clock);
    const server = new EngineServer(options.rockpool, () => {});
    const open = new Set<object>();
    const changed = () => options.onChange?.();
    values.watchers.set(open, changed);
    const pages = await PageServer.start({
      ...options,
      admit(socket, admission) {
        open.add(socket);
        socket.once('close', () => open.delete(socket) && changed());
        changed();
        return serveWindow(socket, admission, { ...options, server, values });
      },
    }).catch((error) => {
      server.close();
      throw error;
    });
    return new WindowServer(pages, server, values, open);
  }

  invite(fragment?: string): ReturnType<PageServer['invite']> {
    return this.#pages.invite(fragment);
  }

  now(): WindowsNow {
    return { areOpen: this.#open.size > 0, values: this.#values.all() };
  }

  close(): Promise<void> {
    return this.#pages.close(() => {
      this.#server.close();
      return this.#values.write();
    });
  }
}
