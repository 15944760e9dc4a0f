// Handles the operator's request to reload the settings. The result is also logged, because nobody sees the answer if
// SIGHUP triggered the reload.

import type { FastifyBaseLogger } from 'fastify';
import type { LiveSettings } from '../live-settings.ts';
import type { ControlAnswer } from './control-messages.ts';

/**
 * The list of problems is truncated, because if ROCKPOOL_CONFIG names the wrong file, every line of that file may be a
 * problem.
 */
const DETAIL_CHARACTERS_MAX = 3_000;

export function reloadSettings(
  settings: LiveSettings,
  environment: string,
  log: FastifyBaseLogger,
): ControlAnswer {
  const env = environment === '' ? undefined : Object.fromEntries(new URLSearchParams(environment));
  const result = settings.reload(env);
  if ('problems' in result) {
    const problems = result.problems.join('\n  ').slice(0, DETAIL_CHARACTERS_MAX);
    const words = 'the new settings are wrong, so the old ones stay in force';
    log.error({ problems }, words);
    return { ok: false, code: 'CLI_CONFIG_INVALID', detail: `${words}\n  ${problems}` };
  }
  log[result.needRestart.length > 0 ? 'warn' : 'info'](result, 'the settings were read again');
  return { ok: true, value: result };
}
