// Collects the settings of a node as text, from the environment and from the JSON file that ROCKPOOL_CONFIG names. config.ts parses
// the values.

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import {
  type Environment,
  FileTooLongError,
  readShortFile,
  UndecodableFileError,
} from '@rockpool/cli';
import { UNDECODABLE } from '@rockpool/protocol/decode-text';
import { type ParseError, parse } from 'jsonc-parser';
import { isVariable, VARIABLE_PREFIX, VARIABLES, type VariableName } from './config-variables.ts';

export interface GivenSetting {
  readonly value: string;
  readonly source: 'environment' | 'file';
}

export interface Settings {
  readonly given: ReadonlyMap<VariableName, GivenSetting>;
  /** Problems are reported for unknown names, and for values that are neither text nor a number. */
  readonly problems: readonly string[];
}

export type SettingsFile =
  | { readonly ok: true; readonly content: unknown }
  | { readonly ok: false; readonly problem: string };

const FILE_BYTES_MAX = 1_000_000;
const LINK_URL = /^(tcp|udp|sctp):\/\//;
const LINK_NAME = /_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT_\d+_(TCP|UDP|SCTP)(_\w+)?)$/;

/** These variables belong to the desktop client, which may run beside a node. */
const CLIENT_SETTINGS = [
  'ROCKPOOL_SERVER',
  'ROCKPOOL_APP_PASS',
  'ROCKPOOL_AGENT_DATA',
  'ROCKPOOL_PASSPHRASE_FILE',
  'ROCKPOOL_ALWAYS_ON',
  'ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY',
  'ROCKPOOL_AGENT_DISK_LIMIT',
  'ROCKPOOL_AGENT_DIRECT_PORT',
  'ROCKPOOL_AGENT_TRAY',
  'ROCKPOOL_BROWSER',
];

/** The content is an empty object if no file is named. */
export function readSettingsFile(env: Environment): SettingsFile {
  const path = normalise(env['ROCKPOOL_CONFIG'] ?? '');
  if (path === '') return { ok: true, content: {} };
  const refuse = (why: string): SettingsFile => {
    return { ok: false, problem: `ROCKPOOL_CONFIG names ${path}, but ${why}` };
  };
  let text: string;
  try {
    text = readShortFile(path, FILE_BYTES_MAX);
  } catch (cause) {
    if (cause instanceof UndecodableFileError) return refuse(`it ${UNDECODABLE}`);
    return refuse(
      cause instanceof FileTooLongError ? 'it is larger than 1 MB' : 'it cannot be read',
    );
  }
  const errors: ParseError[] = [];
  const content: unknown = parse(text, errors, { disallowComments: true });
  const [first] = errors;
  if (first === undefined) return { ok: true, content };
  return refuse(
    `it is not JSON at ${lineAndColumnOf(text, first.offset)}. An example: {"ROCKPOOL_HOST": "pool.example.org"}`,
  );
}

function lineAndColumnOf(text: string, offset: number): string {
  const lines = text.slice(0, offset).split('\n');
  return `line ${lines.length} column ${(lines.at(-1) ?? '').length + 1}`;
}

/** If environment and file contain the same setting, the environment wins. */
export function gatherSettings(env: Environment, file: unknown): Settings {
  const given = new Map<VariableName, GivenSetting>();
  const problems: string[] = [];
  if (typeof file !== 'object' || file === null || Array.isArray(file)) {
    problems.push('the file of ROCKPOOL_CONFIG must contain one JSON object');
  } else {
    for (const [name, value] of Object.entries(file)) {
      if (!isVariable(name) || name === 'ROCKPOOL_CONFIG') {
        problems.push(`${name} in the file of ROCKPOOL_CONFIG is not a setting of Rockpool`);
      } else if (!isPlain(name, value)) {
        problems.push(`${name} in the file of ROCKPOOL_CONFIG must be text or a number`);
      } else if (normalise(String(value)) !== '') {
        given.set(name, { value: normalise(String(value)), source: 'file' });
      }
    }
  }
  for (const [name, value] of Object.entries(env)) {
    if (!name.startsWith(VARIABLE_PREFIX) || CLIENT_SETTINGS.includes(name)) continue;
    // The mailbox's variables are skipped, because a mailbox may run beside a node too.
    if (name.startsWith('ROCKPOOL_MAILBOX')) continue;
    if (value === undefined || isServiceLink(name, value, env)) continue;
    const text = normalise(value);
    if (!isVariable(name)) problems.push(`${name} is not a setting of Rockpool`);
    else if (text !== '') given.set(name, { value: text, source: 'environment' });
  }
  return { given, problems };
}

/**
 * Recognises the variables in which Kubernetes and Docker links describe other services. These variables begin with the
 * service's name, which may be `rockpool` or `rockpool-metrics`.
 */
export function isServiceLink(name: string, value: string, env: Environment): boolean {
  if (name.endsWith('_PORT') && LINK_URL.test(value)) return true;
  if (isVariable(name)) return false;
  if (LINK_NAME.test(name)) return true;
  const [, alias] = /^(.+?)_(?:NAME$|ENV_)/.exec(name) ?? [];
  return alias !== undefined && /^\/[^/]+\/[^/]+$/.test(env[`${alias}_NAME`] ?? '');
}

function isPlain(name: VariableName, value: unknown): boolean {
  if (typeof value === 'boolean') return ['yes', 'no'].includes(VARIABLES[name].initial);
  return typeof value === 'string' || typeof value === 'number';
}

/**
 * Removes the quotes and carriage returns that some programs leave in values from an env file. Expands ~/ as a shell
 * would, unless the path exists below a directory that is really named ~.
 */
export function normalise(text: string): string {
  const trimmed = text.trim();
  const isQuoted = /^(?:(["']).*\1|“.*”|„.*[“”]|‘.*’|«.*»)$/s.test(trimmed) && trimmed.length > 1;
  const value = isQuoted ? trimmed.slice(1, -1) : trimmed;
  return value.startsWith('~/') && !existsSync(value) ? join(homedir(), value.slice(2)) : value;
}
