// Runs the receiver for the person's own devices, and prints what it gets.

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
  const nearby = new OwnReceiver(platform, rockpool, (news) => {
    const what =
      'path' in news ? `has sent ${news.path}` : `could not send: ${news.failure.message}`;
    tell({ json: { event: 'nearby', ...news }, text: plainLine(`Nearby  ${news.from} ${what}`) });
  });
  return { provides: { nearby }, onSignedIn: () => nearby.load(), stop: () => nearby.stop() };
}
