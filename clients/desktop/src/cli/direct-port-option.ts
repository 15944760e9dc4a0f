// Reads and checks the setting for the port of TLS connections between agents.

import { type Environment, UsageError } from '@rockpool/cli';
import type { Platform } from '@rockpool/client-core';
import { DIRECT_KEY_BYTES } from '@rockpool/protocol/extra';

const PORT_MAX = 65_535;

/** Returns 0 for any free port. The option overrides the environment variable. Throws UsageError for an invalid value. */
export function readDirectPort(option: string | undefined, env: Environment): number | 'off' {
  const text = (option ?? env['ROCKPOOL_AGENT_DIRECT_PORT'] ?? '').trim().toLowerCase();
  if (text === '' || text === 'any') return 0;
  if (text === 'off') return 'off';
  if (/^\d+$/.test(text) && Number(text) <= PORT_MAX) return Number(text);
  const name = option === undefined ? 'ROCKPOOL_AGENT_DIRECT_PORT' : '--direct-port';
  throw new UsageError(`${name} takes a TCP port up to ${PORT_MAX}, any or off`);
}

/** Tests a fixed port by opening it briefly. Otherwise a failure would only show when another agent connects. */
export async function directPortWarning(
  { direct, random }: Pick<Platform, 'direct' | 'random'>,
  port: number | 'off',
): Promise<string | undefined> {
  if (direct === undefined || port === 0) return undefined;
  const listener = await direct.listen(random.bytes(DIRECT_KEY_BYTES), (socket) => socket.close());
  listener?.close();
  if (listener !== undefined) return undefined;
  return `TCP port ${port} cannot be opened: it is in use, or needs more rights. Connections with other agents may be slower. Name another one with --direct-port.`;
}
