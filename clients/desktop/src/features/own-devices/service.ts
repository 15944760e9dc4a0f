// Warns when the paper key was used, because a bot has no browser that would show the warning. Also keeps clipboard
// texts out of the agent's log.

import { warningAbout } from '../../agent/pool-warnings.ts';
import type { AgentDeps, Service } from '../../agent/running-features.ts';

/** The warning expires by itself, because a person cannot tell an agent that the use of the paper key was their own. */
const WARNING_LIFE_MS = 7 * 24 * 3600 * 1000;

const IN_PLACE_OF_COPY = '(a copy, which `rockpool paste` prints)';

export function start({ platform }: AgentDeps): Service {
  return {
    // A clipboard text is replaced in the output, because the text is often a password and would stay in a log for
    // ever.
    markUpdate: (update) =>
      update.kind === 'entry' && update.entry.kind === 'text' && update.entry.clipboard
        ? { ...update, entry: { ...update.entry, text: IN_PLACE_OF_COPY } }
        : update,
    warnings(view) {
      const usedMs = view.me?.paperKeyUsedMs;
      if (usedMs === undefined || view.ownPool === undefined) return [];
      if (platform.clock.nowMs() > usedMs + WARNING_LIFE_MS) return [];
      const message = `Somebody used the paper key of this account at ${new Date(usedMs).toISOString()}. If it was not you, replace that key in a browser, and remove the devices and passkeys that you do not know.`;
      return [warningAbout(view, view.ownPool, message, false)];
    },
  };
}
