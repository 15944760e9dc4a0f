// Reports mailbox errors in the agent's output and in `rockpool status --agent`.

import { allPools } from '../../agent/pool-facts.ts';
import { warningAbout } from '../../agent/pool-warnings.ts';
import type { Service } from '../../agent/running-features.ts';
import { errorsInWords } from './mailbox-words.ts';

export function start(): Service {
  return {
    warnings(view) {
      // The agent has a separate warning for when no server answers.
      if (view.server.status !== 'online') return [];
      return allPools(view).flatMap((pool) =>
        errorsInWords(pool.mailbox ?? {}).map((words) => warningAbout(view, pool, words, false)),
      );
    },
  };
}
