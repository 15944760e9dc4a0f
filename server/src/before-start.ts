// Finds settings that would harm a cluster if this machine's nodes started with them. `rockpool init` and `rockpool
// join --once` run these checks, because a service runs those commands before each start.

import { isIPv4 } from 'node:net';
import type { Environment } from '@rockpool/cli';
import { loadConfig } from './config.ts';
import { askReverseProxy, placesOf } from './health/ask-reverse-proxy.ts';
import { addressesByDns } from './neighbours/other-machines.ts';
import { operatorMessage } from './operator-errors.ts';
import { passkeyHostsAt, servedHost } from './passkey-hosts.ts';

/**
 * Guards against founding a second cluster: returns an error message unless the public host name belongs to this
 * machine alone. Other machines may be stopped, so an address in DNS counts even if it does not answer.
 */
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
      'If this machine lost its data, add it as a further machine (docs/operating/machines.md, "Lost data").',
      'For a new cluster, start once without machines.yml, or rockpool init without --if-first.',
    ];
    return operatorMessage('CLI_INIT_NOT_FIRST', words.join(' '));
  };
  if (addresses.length === 0) return refusal(`${hostname} cannot be looked up`);
  if (Math.max(ipv4, addresses.length - ipv4) > 1) {
    return refusal(`${hostname} leads to several machines`);
  }
  const answers = await Promise.all(placesOf(origin, addresses).map((at) => askReverseProxy(at)));
  const clusterId = answers.find((answer) => answer?.clusterId !== undefined)?.clusterId;
  return clusterId && refusal(`cluster ${clusterId} answers at ${hostname}`);
}

export interface JoinCheck {
  /** An error message if the machines at the public host name serve origins that these settings lack. */
  readonly problem: string | undefined;
  /** Returns an error message if the machines at the public host name belong to a cluster other than `clusterId`. */
  clusterProblem(clusterId: string): string | undefined;
}

/**
 * Compares a joining machine's settings with the machines that already serve the public host name. If no machine
 * answers, no problem is reported.
 */
export async function checkJoin(
  env: Environment,
  addressesOf = addressesByDns,
): Promise<JoinCheck> {
  const loaded = loadConfig(env);
  if (!loaded.ok) return { problem: undefined, clusterProblem: () => undefined };
  const { publicOrigin, origins } = loaded.config;
  const { hostname } = new URL(publicOrigin);
  const places = placesOf(publicOrigin, await addressesOf(hostname).catch(() => []));
  const answers = (await Promise.all(places.map((at) => askReverseProxy(at)))).flatMap((answer) =>
    answer?.clusterId === undefined ? [] : [answer],
  );
  const lacking = answers.flatMap((answer) => answer.origins).find((it) => !origins.includes(it));
  const lacks = `The cluster at ${hostname} also serves ${lacking}. Copy ROCKPOOL_HOST and ROCKPOOL_FORMER_HOSTS from another machine.`;
  return {
    problem: lacking && operatorMessage('CLI_HOST_CHANGED', lacks),
    clusterProblem(joined) {
      if (answers.length === 0 || answers.some(({ clusterId }) => clusterId === joined)) return;
      return `The token is of cluster ${joined}, but ${hostname} leads to another one. Get a token there.`;
    },
  };
}

/**
 * Returns an error message if none of the passkeys stored in these data directories would work with these settings, or
 * if the nodes' data cannot be read.
 */
export async function passkeysProblem(
  env: Environment,
  dataDirs: readonly string[],
): Promise<string | undefined> {
  const loaded = loadConfig(env);
  // Invalid settings need no check here, because no node starts with them.
  if (!loaded.ok) return undefined;
  const { rpId } = loaded.config;
  // The host name that each node noted at its last start is checked first, because opening the nodes' databases fails
  // on a full disk, which must not block an ordinary start.
  const served = (await Promise.all(dataDirs.map(servedHost))).filter((host) => host);
  if (served.length > 0 && served.every((host) => host === rpId)) return undefined;
  const read = await Promise.allSettled(dataDirs.map(passkeyHostsAt));
  const hosts = read.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  if (hosts.includes(rpId)) return undefined;
  if (hosts.length > 0) {
    const words = `Passkeys are bound to ${hosts[0]}, and none would work with these settings. Name ${hosts[0]} first in ROCKPOOL_FORMER_HOSTS, or keep it as ROCKPOOL_HOST.`;
    return operatorMessage('CLI_HOST_CHANGED', words);
  }
  // No passkeys were found. One node may just lag behind, so this result counts only if most nodes could be read.
  const failures = read.filter((each) => each.status === 'rejected');
  if (failures.length * 2 < read.length) return undefined;
  const words = `The nodes cannot be read, so it is not known whether passkeys would work under ${rpId}. If they are starting, try again in a minute; if they hang, stop them first.`;
  return `${operatorMessage('CLI_CANNOT_TELL', words)}\n${failures[0]?.reason.message}`;
}
