// Reads the settings either of the relay that `rockpool init` configures, or of other TURN servers.

import { join } from 'node:path';
import type { VariableName } from '../config-variables.ts';
import { isPort, type Problem, parsePath, parseYesNo, splitList } from '../setting-values.ts';
import type { TurnConfig } from './relay-access.ts';
import { type RelayPorts, relayUrls } from './relay-configuration.ts';

export interface OwnRelay extends RelayPorts {
  /** Clients find the relay at this host, which is usually the public host name of the nodes. */
  readonly host: string;
  /** This directory contains the relay's secret and configuration. */
  readonly dir: string;
}

/** Matches a TURN URI of RFC 7065, except that the port is required. */
const TURN_URL = /^turns?:[A-Za-z0-9.[\]:-]{1,255}:(\d{1,5})(\?transport=(udp|tcp))?$/;
const TURN_URLS_MAX = 16;

export function secretFileOf({ dir }: Pick<OwnRelay, 'dir'>): string {
  return join(dir, 'secret');
}

/** Parses one setting. Records a problem and returns undefined if it is invalid. */
type ReadSetting = <T>(name: VariableName, parse: (text: string) => T | Problem) => T | undefined;

export function readRelays(
  place: Omit<OwnRelay, 'dir'>,
  values: ReadonlyMap<VariableName, string>,
  read: ReadSetting,
  problems: string[],
): { readonly turn: TurnConfig; readonly relay: OwnRelay | undefined } {
  const turn = readTurnServers(values, problems);
  const isWanted = read('ROCKPOOL_RELAY', parseYesNo);
  const dir = read('ROCKPOOL_RELAY_DIR', parsePath);
  if (isWanted !== true || dir === undefined) return { turn, relay: undefined };
  if (turn.urls.length > 0) {
    problems.push('ROCKPOOL_RELAY and ROCKPOOL_TURN_URLS cannot both be set');
  }
  const relay = { ...place, dir };
  const access = { kind: 'secret', file: secretFileOf(relay) } as const;
  return { turn: { urls: relayUrls(place.host, place.port), access }, relay };
}

/** Reads the servers of ROCKPOOL_TURN_URLS, and how clients authenticate to them. */
function readTurnServers(
  values: ReadonlyMap<VariableName, string>,
  problems: string[],
): TurnConfig {
  const urls = splitList(values.get('ROCKPOOL_TURN_URLS') ?? '');
  const secret = values.get('ROCKPOOL_TURN_SECRET_FILE');
  const username = values.get('ROCKPOOL_TURN_USERNAME');
  const password = values.get('ROCKPOOL_TURN_PASSWORD_FILE');
  const lacksAccess = urls.length > 0 && (secret ?? username ?? password) === undefined;
  // Without other credentials the cluster secret is used, because `rockpool relay` derives its secret from the same
  // file.
  const file = lacksAccess ? values.get('ROCKPOOL_CLUSTER_SECRET_FILE') : undefined;
  const wrong = turnProblem(urls, secret ?? file, username, password);
  if (wrong !== undefined) problems.push(wrong);
  if (file !== undefined) return { urls, access: { kind: 'secret', file, isOfCluster: true } };
  if (secret !== undefined) return { urls, access: { kind: 'secret', file: secret } };
  if (username === undefined || password === undefined) return { urls, access: undefined };
  return { urls, access: { kind: 'password', username, file: password } };
}

function turnProblem(
  urls: readonly string[],
  secret: string | undefined,
  username: string | undefined,
  password: string | undefined,
): string | undefined {
  if (urls.length > TURN_URLS_MAX || !urls.every((url) => isPort(TURN_URL.exec(url)?.[1] ?? ''))) {
    return `ROCKPOOL_TURN_URLS must list at most ${TURN_URLS_MAX} URLs, separated by commas: turn:HOST:PORT, turn:HOST:PORT?transport=tcp or turns:HOST:PORT, with ports up to 65535`;
  }
  const byPassword = username !== undefined || password !== undefined;
  const given = secret !== undefined || byPassword;
  if (urls.length === 0) {
    return given
      ? 'ROCKPOOL_TURN_URLS is missing: it names the TURN servers that accept the secret or password'
      : undefined;
  }
  if (secret !== undefined && byPassword) {
    return 'ROCKPOOL_TURN_SECRET_FILE and ROCKPOOL_TURN_USERNAME cannot both be set';
  }
  if (secret === undefined && (username === undefined || password === undefined)) {
    return 'ROCKPOOL_TURN_URLS needs ROCKPOOL_TURN_SECRET_FILE, or ROCKPOOL_TURN_USERNAME with ROCKPOOL_TURN_PASSWORD_FILE';
  }
  return username !== undefined && !/^[!-~]{1,100}$/.test(username)
    ? 'ROCKPOOL_TURN_USERNAME must have at most 100 characters without spaces'
    : undefined;
}
