// Builds the warnings about the agent's pools, for the agent's output and for `rockpool status --agent`.

import type { ClientView, PoolView } from '@rockpool/client-core';
import { allPools } from './pool-facts.ts';

export interface PoolWarning {
  readonly pool: { readonly id: string; readonly name: string };
  readonly message: string;
  /** True if the warning is caused by data from a newer version of Rockpool. */
  readonly needsUpdate: boolean;
}

export function poolAlarms(view: ClientView): readonly PoolWarning[] {
  return allPools(view).flatMap((pool) => {
    // Alarms of the level `notice` are omitted, because they occur with each new member and clear by themselves.
    if (pool.alarm === undefined || pool.alarm.level === 'notice') return [];
    return warningAbout(view, pool, pool.alarm.message, pool.alarm.needsUpdate ?? false);
  });
}

export function warningAbout(
  view: ClientView,
  pool: PoolView,
  message: string,
  needsUpdate: boolean,
): PoolWarning {
  const name = pool === view.ownPool ? 'My devices' : pool.name;
  return { pool: { id: pool.id, name }, message, needsUpdate };
}

export function warningInWords({ pool, message }: PoolWarning): string {
  return pool.name === '' ? message : `${pool.name}: ${message}`;
}

/** Reports each warning once, when it first appears. */
export class WarningReport {
  #reported = new Set<string>();

  update(warnings: readonly PoolWarning[]): readonly PoolWarning[] {
    const keyOf = ({ pool, message }: PoolWarning) => pool.id + message;
    const updates = warnings.filter((warning) => !this.#reported.has(keyOf(warning)));
    this.#reported = new Set(warnings.map(keyOf));
    return updates;
  }
}
