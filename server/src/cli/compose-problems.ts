// Finds the mistakes in the settings of a compose deployment that a node cannot notice. A compose file passes on only
// those variables of .env that it uses, so a misspelt variable would silently fall back to the default. The compose
// file also passes some values to the reverse proxy (Caddy) and the relay, which accept fewer forms than a node.

import { existsSync, readdirSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import {
  DISK_LIMIT_FORM,
  type Environment,
  parseDiskLimit,
  readShortFile,
  UsageError,
} from '@rockpool/cli';
import { appOriginsOfCompose } from '../app-origins.ts';
import { CLUSTER_SECRET_FORM, isClusterSecret, parseNodes } from '../forming-settings.ts';
import { readHostName } from '../host-name.ts';
import { installersOfCompose } from '../installers-setting.ts';
import { mailboxProblems } from '../mailbox/settings.ts';
import { isPort, Problem, parseYesNo, splitList } from '../setting-values.ts';
import { isSecret, SECRET_FORM } from '../turn/relay-access.ts';
import { composeFilesOf, nameProblems } from './dotenv-names.ts';

const FILE_BYTES_MAX = 1_000_000;
const OVERRIDE_FILES = ['docker-compose.override.yml', 'docker-compose.override.yaml'];
const SHIPPED_FILES = [
  'docker-compose.yml',
  'machines.yml',
  'further-machine.yml',
  'standby.yml',
  'monitoring.yml',
];

/** `dotenv` is the path of the .env file, and `env` has the variables that the compose file passes on. */
export function composeProblems(dotenv: string, env: Environment): readonly string[] {
  const values = Object.entries(SERVICE_SETTING_CHECKS).flatMap(([name, problemOf]) => {
    const value = env[name] ?? '';
    const words = value === '' ? undefined : problemOf(value);
    return words === undefined ? [] : [`${name} is ${words}`];
  });
  const content = readIfExists(dotenv);
  const installers = installersOfCompose(env);
  const apps = appOriginsOfCompose(env);
  return [
    ...(content === '' ? [] : nameProblems(content, env, ownComposeFiles(dirname(dotenv)))),
    ...ignoredOverride(content, dirname(dotenv)),
    ...values,
    ...(installers instanceof Problem ? [`ROCKPOOL_INSTALLERS ${installers.words}`] : []),
    ...(apps instanceof Problem ? [`ROCKPOOL_APP_ORIGINS ${apps.words}`] : []),
    ...composeMailboxProblems(env),
  ];
}

function composeMailboxProblems(env: Environment): readonly string[] {
  if (env['ROCKPOOL_MAILBOX_MACHINE'] && env['MACHINE_ADDRESS'] === undefined)
    return [
      'ROCKPOOL_MAILBOX_MACHINE is only for a cluster of several machines (docs/operating/other-ways.md)',
    ];
  // ROCKPOOL_MAILBOX is blanked here, because SERVICE_SETTING_CHECKS checks that variable more strictly.
  return mailboxProblems({ ...env, ROCKPOOL_MAILBOX: '' });
}

/** Compose reads an override file automatically only if COMPOSE_FILE is not set. */
function ignoredOverride(content: string, folder: string): readonly string[] {
  const files = composeFilesOf(content);
  if (files === undefined) return [];
  return OVERRIDE_FILES.filter(
    (name) => existsSync(join(folder, name)) && !files.includes(name),
  ).map((name) => `${name} has no effect: add :${name} to COMPOSE_FILE in .env`);
}

function ownComposeFiles(folder: string): string {
  return readdirSync(folder)
    .filter((name) => /\.ya?ml$/.test(name) && !SHIPPED_FILES.includes(name))
    .map((name) => readIfExists(join(folder, name)))
    .join('\n');
}

/** Returns an empty string if the file is missing, because the settings may come from the shell instead. */
function readIfExists(path: string): string {
  try {
    return readShortFile(path, FILE_BYTES_MAX);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return '';
    throw new UsageError(
      `${path} cannot be read: ${error instanceof Error ? error.message : error}`,
    );
  }
}

/**
 * Validators for the settings that other services, such as the reverse proxy, read. Each returns the text that follows
 * "NAME is " in the error message, or undefined for a valid value.
 */
const SERVICE_SETTING_CHECKS: Readonly<Record<string, (value: string) => string | undefined>> = {
  ROCKPOOL_HOST: hostProblem,
  ROCKPOOL_FORMER_HOSTS: (value) => splitList(value).map(hostProblem).find(Boolean),
  ROCKPOOL_RELAY: yesOrNoProblem,
  ROCKPOOL_MAILBOX: yesOrNoProblem,
  ROCKPOOL_MAILBOX_MACHINE: (value) =>
    isIP(value) === 4
      ? undefined
      : `"${value}" and must be the public IPv4 address of the machine with the mailbox`,
  ROCKPOOL_ALWAYS_ON: yesOrNoProblem,
  ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY: yesOrNoProblem,
  ROCKPOOL_AGENT_DISK_LIMIT: (value) =>
    parseDiskLimit(value) === undefined ? `"${value}" and must be ${DISK_LIMIT_FORM}` : undefined,
  FRONT_DOOR_SCHEME: (value) => {
    return ['http', 'https'].includes(value)
      ? undefined
      : `"${value}" and must be http or https, in lower case`;
  },
  FRONT_DOOR_HTTP: portProblem,
  FRONT_DOOR_HTTPS: portProblem,
  MACHINE_ADDRESS: (value) => {
    const address = value.replace(/^\[(.*)\]$/, '$1');
    return isIP(address) === 0 || /^(0\.0\.0\.0|::)$/.test(address)
      ? `"${value}" and must be the IP address at which other machines reach this one`
      : undefined;
  },
  MACHINE_PEERS: (value) => {
    const read = parseNodes(value, 1);
    return read instanceof Problem ? `"${value}" and ${read.words}` : undefined;
  },
  // The two secrets are checked here because `init` would store invalid values, and then no node would start.
  CLUSTER_SECRET: (value) => (isClusterSecret(value) ? undefined : `not ${CLUSTER_SECRET_FORM}`),
  RELAY_SECRET: (value) => (isSecret(value.trim()) ? undefined : `not ${SECRET_FORM}`),
};

function yesOrNoProblem(value: string): string | undefined {
  const read = parseYesNo(value);
  return read instanceof Problem ? `"${value}" and ${read.words}` : undefined;
}

/** Caddy accepts upper case, but neither a dot at the end nor letters outside ASCII. */
function hostProblem(value: string): string | undefined {
  const read = readHostName(value);
  if (!read.ok) return read.words;
  return read.host === value.toLowerCase() ? undefined : `"${value}": write it as ${read.host}`;
}

function portProblem(value: string): string | undefined {
  return isPort(/(?:^|:)(\d+)$/.exec(value)?.[1] ?? '')
    ? undefined
    : `"${value}" and must be a port up to 65535, or ADDRESS:PORT`;
}
