// Runs the receiver for the person's own devices, and prints a line for each received item or failure.

import type { Rockpool } from '@rockpool/client-core';
import type { AgentDeps, Service } from '../../agent/running-features.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { OwnReceiver } from './own-receiver.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly nearby: OwnReceiver;
  }
}

export function start({ platform, tell }: AgentDeps, rockpool: Rockpool): Service {
  const nearby = new OwnReceiver(platform, rockpool, (update) => {
    const what =
      'path' in update ? `has sent ${update.path}` : `could not send: ${update.failure.message}`;
    tell({
      json: { event: 'nearby', ...update },
      text: plainLine(`Nearby  ${update.from} ${what}`),
    });
  });
  return { provides: { nearby }, onSignedIn: () => nearby.load(), stop: () => nearby.stop() };
}
