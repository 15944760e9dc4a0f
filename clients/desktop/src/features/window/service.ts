// Serves the windows of `rockpool open`. The agent starts listening for windows only when the first window is
// requested.

import type { Rockpool } from '@rockpool/client-core';
import { Log } from '@rockpool/client-core';
import type { Services } from '../../agent/request.ts';
import type { RunningDeps, Service } from '../../agent/running-features.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { releaseMemorySoon } from '../../platform/release-memory.ts';
import { PageValues } from './page-values.ts';
import type { WindowServer, WindowsNow } from './window-server.ts';

declare module '../../agent/request.ts' {
  interface Services {
    /** The methods use the `gone` signal to tell callers apart. */
    readonly windows: {
      /** Returns whether any window is open, and the drafts and settings that windows have stored. */
      now(): Promise<WindowsNow>;
      watch(onChange: () => void): void;
      invite(fragment: string | undefined, gone: AbortSignal): Promise<string>;
      wasOpened(gone: AbortSignal): Promise<boolean>;
      signOut(): void;
    };
  }
}

export function start(
  { platform, answerWindow, signOut }: RunningDeps,
  rockpool: Rockpool,
): Service {
  const opened = new WeakMap<AbortSignal, Promise<boolean>>();
  const watchers: (() => void)[] = [];
  let server: Promise<WindowServer> | undefined;
  const listen = async () => {
    const { WindowServer } = await import('./window-server.ts');
    const { store, clock, sockets } = platform;
    const log = new Log(platform.log, 'window');
    const started: WindowServer = await WindowServer.start({
      rockpool,
      answerWindow,
      store,
      clock,
      log,
      origin: sockets.origin,
      onChange() {
        for (const watcher of watchers) watcher();
        if (!started.now().areOpen) releaseMemorySoon();
      },
    });
    return started;
  };
  const windows: Services['windows'] = {
    async now() {
      if (server !== undefined) return (await server).now();
      const stored = await PageValues.load(platform.store, platform.clock);
      return { areOpen: false, values: stored.all() };
    },
    watch: (onChange) => void watchers.push(onChange),
    async invite(fragment, gone) {
      server ??= listen().catch((error) => {
        server = undefined;
        throw error;
      });
      const { address, used } = (await server).invite(fragment);
      opened.set(gone, used);
      return address;
    },
    wasOpened: async (gone) => (await opened.get(gone)) ?? false,
    signOut() {
      if (signOut === undefined) throw new AgentError('AGENT_VERSION');
      // The sign-out is deferred, so that the window gets its answer first.
      setImmediate(signOut);
    },
  };
  // A failure to listen is ignored here, because the request that caused the failure has already received it.
  const stop = async () => (await server?.catch(() => undefined))?.close();
  return { provides: { windows }, stop };
}
