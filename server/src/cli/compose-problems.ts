// Finds the mistakes in the settings of a compose deployment that a node cannot notice. A compose file passes on only those
// names of .env that it uses, so a misspelt name would silently become a default. And it passes some values to the front door
// (Caddy) and the relay too, which accept fewer forms of them than a node.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  DISK_LIMIT_FORM,
  type Environment,
  parseDiskLimit,
  readShortFile,
  UsageError,
} from '@rockpool/cli';
import { isVariable } from '../config-variables.ts';
import { readHostName } from '../host-name.ts';
import { isPort, Problem, parseYesNo, splitList } from '../setting-values.ts';

const FILE_BYTES_MAX = 1_000_000;
const OVERRIDE_FILES = ['docker-compose.override.yml', 'docker-compose.override.yaml'];
/** Names at the start of a line that are meant for Rockpool, also in lower case or misspelt in the usual ways. */
const NAMES = /^\s*(?:export\s+)?(RO?C?K_?POO?L\w*|FRO?NT_?DOO?R\w*)/gim;

/** `dotenv` is the path of the .env file, `env` what the compose file passes on. */
export function composeProblems(dotenv: string, env: Environment): readonly string[] {
  const values = Object.entries(SHARED_VALUES).flatMap(([name, problemOf]) => {
    const value = env[name] ?? '';
    const words = value === '' ? undefined : problemOf(value);
    return words === undefined ? [] : [`${name} is ${words}`];
  });
  const content = readIfExists(dotenv);
  return [
    ...ineffectiveNames(content, env),
    ...ignoredOverride(content, dirname(dotenv)),
    ...values,
  ];
}

/** Compose reads that file by itself only as long as COMPOSE_FILE is not set. */
function ignoredOverride(content: string, folder: string): readonly string[] {
  const files = /^\s*(?:export\s+)?COMPOSE_FILE\s*=(.*)/m.exec(content)?.[1];
  if (files === undefined) return [];
  return OVERRIDE_FILES.filter(
    (name) => existsSync(join(folder, name)) && !files.includes(name),
  ).map((name) => `${name} has no effect: add :${name} to COMPOSE_FILE in .env`);
}

/** One problem for each name in the file that did not arrive in the environment. */
function ineffectiveNames(content: string, env: Environment): readonly string[] {
  const names = new Set(Array.from(content.matchAll(NAMES), ([, name = '']) => name));
  return [...names]
    .filter((name) => env[name] === undefined)
    .map((name) => {
      return isVariable(name)
        ? `${name} in .env has no effect: the compose file does not pass it on`
        : `${name} in .env is not a setting of Rockpool`;
    });
}

/** Empty text if the file is missing: the settings may come from the shell instead. */
function readIfExists(path: string): string {
  try {
    return readShortFile(path, FILE_BYTES_MAX, 'as saved by editors');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return '';
    throw new UsageError(
      `${path} cannot be read: ${error instanceof Error ? error.message : error}`,
    );
  }
}

/** Settings that other services than the nodes read. Each function continues "NAME is …", or returns undefined for a good value. */
const SHARED_VALUES: Readonly<Record<string, (value: string) => string | undefined>> = {
  ROCKPOOL_HOST: hostProblem,
  ROCKPOOL_FORMER_HOSTS: (value) => splitList(value).map(hostProblem).find(Boolean),
  ROCKPOOL_RELAY: yesOrNoProblem,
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
