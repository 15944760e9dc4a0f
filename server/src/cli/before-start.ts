// Finds what would harm a cluster if the nodes of this machine started with these settings. `rockpool init` and `rockpool join --once`
// ask, because a service runs them before each start.

import { isIPv4 } from 'node:net';
import type { Environment } from '@rockpool/cli';
import { loadConfig } from '../config.ts';
import { askFacts, ControlError } from '../control/control-client.ts';
import { addressesByDns } from '../neighbours/other-machines.ts';
import { operatorMessage } from '../operator-errors.ts';
import { askFrontDoor, placesOf } from './ask-front-door.ts';
import { runningNodeDirectory } from './data-directory.ts';

/** A message unless the public name belongs to this machine alone. Other machines may be stopped, so their addresses count too. */
export async function secondClusterProblem(
  origin: string,
  addressesOf = addressesByDns,
): Promise<string | undefined> {
  const { hostname } = new URL(origin);
  const addresses = await addressesOf(hostname).catch(() => []);
  const ipv4 = addresses.filter((address) => isIPv4(address)).length;
  const refusal = (reason: string) => {
    const words = [
      `There is no node here, and ${reason}. No second cluster was created.`,
      'If this machine lost its data, add it as a further machine (docs/machines.md, "Lost data").',
      'For a new cluster, start once without machines.yml, or rockpool init without --if-first.',
    ];
    return operatorMessage('CLI_INIT_NOT_FIRST', words.join(' '));
  };
  if (addresses.length === 0) return refusal(`${hostname} cannot be looked up`);
  if (Math.max(ipv4, addresses.length - ipv4) > 1) {
    return refusal(`${hostname} leads to several machines`);
  }
  const answers = await Promise.all(placesOf(origin, addresses).map((at) => askFrontDoor(at)));
  const clusterId = answers.find((answer) => answer?.clusterId !== undefined)?.clusterId;
  return clusterId && refusal(`cluster ${clusterId} answers at ${hostname}`);
}

/** A message if the passkeys that work at a running node in `data` would not work with these settings. */
export async function passkeysProblem(env: Environment, data: string): Promise<string | undefined> {
  const loaded = loadConfig(env);
  if (!loaded.ok) return undefined;
  try {
    const { rpId, passkeyHosts } = await askFacts(await runningNodeDirectory(env, data));
    if (rpId === loaded.config.rpId || !passkeyHosts.includes(rpId)) return undefined;
    if (passkeyHosts.includes(loaded.config.rpId)) return undefined;
    const words = `Passkeys are bound to ${rpId}, and none would work with these settings. Name ${rpId} first in ROCKPOOL_FORMER_HOSTS, or keep it as ROCKPOOL_HOST.`;
    return operatorMessage('CLI_HOST_CHANGED', words);
  } catch (error) {
    if (error instanceof ControlError) return undefined;
    throw error;
  }
}
