// The setting for direct connections between agents.

import { type Environment, UsageError } from '@rockpool/cli';

const PORT_MAX = 65_535;

/** 0 stands for any free port. The option wins over the variable. Throws UsageError. */
export function readDirectPort(option: string | undefined, env: Environment): number | 'off' {
  const text = (option ?? env['ROCKPOOL_AGENT_DIRECT_PORT'] ?? '').trim().toLowerCase();
  if (text === '' || text === 'any') return 0;
  if (text === 'off') return 'off';
  if (/^\d+$/.test(text) && Number(text) <= PORT_MAX) return Number(text);
  const name = option === undefined ? 'ROCKPOOL_AGENT_DIRECT_PORT' : '--direct-port';
  throw new UsageError(`${name} takes a TCP port up to ${PORT_MAX}, any or off`);
}
