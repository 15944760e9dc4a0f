// Reads the addresses of the STUN server and the relay of deploy/docker-compose.yml. The variables lack the prefix
// ROCKPOOL_, because the compose file of version 0.5.0 sets them that way. They are read only inside that file's
// containers, because elsewhere another program may use the same names.

import { isIPv4 } from 'node:net';
import type { Environment } from '@rockpool/cli';
import { readHostName } from '../host-name.ts';
import { isPort } from '../setting-values.ts';
import { RELAY_PORT, type RelayPorts } from './relay-configuration.ts';

const STUN_PORT = 3478;
/** The containers may not listen on lower ports. */
const PORT_MIN = 1024;
const PORT_FORM = `a port from ${PORT_MIN} to 65535`;
const HOST_FORM = 'a host name or an IPv4 address, without a port';

export interface ComposeServices {
  /** Contains only the settings that differ from the relay's defaults. */
  readonly relay: RelayPorts & { readonly host?: string };
  /** Applies STUN_HOST and STUN_PORT to the first URL, which the compose file sets to its own STUN server. */
  stunUrls(listed: readonly string[]): readonly string[];
}

/** Returns whether this process runs in a container of deploy/docker-compose.yml. */
export function isInCompose(env: Environment): boolean {
  return env['STARTED_BY'] === 'rockpool-compose';
}

export function readComposeServices(env: Environment, problems: string[]): ComposeServices {
  const read = (name: string, isValid: (text: string) => boolean, form: string) => {
    const text = isInCompose(env) ? env[name] : undefined;
    if (text && !isValid(text)) problems.push(`${name} is "${text}" and must be ${form}`);
    return text || undefined;
  };
  const stunHost = read('STUN_HOST', isHost, HOST_FORM);
  const stunPort = read(
    'STUN_PORT',
    (it) => it === '0' || isUnprivilegedPort(it),
    `${PORT_FORM}, or 0`,
  );
  const host = read('RELAY_HOST', isHost, HOST_FORM);
  const port = read('RELAY_PORT', isUnprivilegedPort, PORT_FORM);
  const range = read('RELAY_PORT_RANGE', isRange, `FIRST-LAST, each ${PORT_FORM}`);
  read('RELAY_ADDRESS', isIPv4, 'an IPv4 address');
  if (Number(stunPort ?? STUN_PORT) === Number(port ?? RELAY_PORT)) {
    problems.push(`STUN_PORT and RELAY_PORT are both ${stunPort ?? port}, and must differ`);
  }
  const [first = 0, last = 0] = range?.split('-').map(Number) ?? [];
  return {
    relay: {
      ...(host && { host }),
      ...(port && { port: Number(port) }),
      ...(range && { relayedPorts: { first, last } }),
    },
    stunUrls(listed) {
      if (stunHost === undefined && stunPort === undefined) return listed;
      const own = `stun:${stunHost ?? env['ROCKPOOL_HOST']}:${stunPort ?? STUN_PORT}`;
      return [...(stunPort === '0' ? [] : [own]), ...listed.slice(1)];
    },
  };
}

export function isHost(text: string): boolean {
  const read = readHostName(text);
  return isIPv4(text) || (read.ok && read.host === text.toLowerCase());
}

export function isUnprivilegedPort(port: string): boolean {
  return /^[1-9]\d*$/.test(port) && isPort(port) && Number(port) >= PORT_MIN;
}

function isRange(text: string): boolean {
  const ports = text.split('-');
  return (
    ports.length === 2 && ports.every(isUnprivilegedPort) && Number(ports[0]) < Number(ports[1])
  );
}
