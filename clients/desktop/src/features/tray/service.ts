// Starts the tray for an agent that `rockpool open` has started. Other agents load none of the tray's code.

import type { Rockpool } from '@rockpool/client-core';
import type { RunningDeps, Service } from '../../agent/running-features.ts';
import type { Tray } from './tray.ts';

export function start(deps: RunningDeps, rockpool: Rockpool): Service {
  if (process.env['ROCKPOOL_AGENT_TRAY'] !== 'on') return {};
  let tray: Tray | undefined;
  return {
    async onSignedIn() {
      tray = await (await import('./tray.ts')).Tray.start(deps, rockpool);
    },
    onView: () => tray?.update(),
    onWarnings: (warnings) => tray?.warn(warnings),
    stop: () => tray?.stop(),
  };
}
