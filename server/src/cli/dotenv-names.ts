// Checks the variable names in the .env of a compose deployment. Compose ignores every name that its files do not use,
// so a misspelt setting would silently fall back to the default. Names that resemble no Rockpool setting are treated as
// the operator's own.

import type { Environment } from '@rockpool/cli';
import { isVariable } from '../config-variables.ts';
import { BUCKET_VARIABLES, MAILBOX_VARIABLES } from '../mailbox/settings.ts';

/** Captures each line's variable name and the first character of its value. */
const LINES = /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:]?[ \t"']*([^\s#]?)/gm;
const OUR_PREFIX = /^(RO?C?K_?POO?L|FRO?NT_?DOO?R)/i;
const SHARED_PREFIX = /^(MACHINES?|RELAY|STUN)_/i;
/** A name with more wrong, missing or added letters than this is treated as unrelated, not as a misspelling. */
const EDITS_MAX = 2;
const COMPOSE_NAMES = ['COMPOSE_FILE', 'COMPOSE_PROJECT_NAME'];
/** This version's compose file passes on all of these, so one that does not arrive indicates an outdated file. */
const MAILBOX_VARIABLE_NAMES: readonly string[] = Object.values({
  ...MAILBOX_VARIABLES,
  ...BUCKET_VARIABLES,
});
const NEEDED_FILES = new Map([
  ['MACHINE_ADDRESS', 'docker-compose.yml:machines.yml'],
  ['CLUSTER_SECRET', 'docker-compose.yml:machines.yml:further-machine.yml'],
  ['MACHINE_PEERS', 'docker-compose.yml:machines.yml:further-machine.yml'],
  ['MACHINE_TOKEN', 'docker-compose.yml:machines.yml:further-machine.yml'],
]);

/**
 * `env` has the variables that the compose files pass on to this check, and `ownFiles` is the text of the operator's
 * own compose files.
 */
export function nameProblems(content: string, env: Environment, ownFiles: string): string[] {
  const passed = Object.keys(env).filter((it) => OUR_PREFIX.test(it) || SHARED_PREFIX.test(it));
  if (env['ALERT_WEBHOOK'] !== undefined) passed.push('ROCKPOOL_ALERT_WEBHOOK');
  if (env['INSTALLERS_AT'] !== undefined) passed.push('ROCKPOOL_INSTALLERS');
  if (env['APP_ORIGINS'] !== undefined) passed.push('ROCKPOOL_APP_ORIGINS');
  if (env['PAPER_OFFER'] !== undefined) passed.push('ROCKPOOL_PAPER_OFFER');
  const known = [...passed, ...COMPOSE_NAMES, ...NEEDED_FILES.keys()];
  const usedByOperator = new Set(ownFiles.match(/\w+/g));
  const isOfSeveral =
    env['MACHINE_ADDRESS'] !== undefined || /\bmachines\.yml/.test(composeFilesOf(content) ?? '');
  return Array.from(content.matchAll(LINES)).flatMap(([, name = '', value]) => {
    const files = NEEDED_FILES.get(name);
    if (files !== undefined) {
      if (isOfSeveral || value === '') return [];
      return `${name} in .env has no effect without the line COMPOSE_FILE=${files}`;
    }
    if (env[name] !== undefined || known.includes(name) || usedByOperator.has(name)) return [];
    if (MAILBOX_VARIABLE_NAMES.includes(name))
      return `${name} in .env needs the compose file of this version: see docs/operating/upgrade.md`;
    const meant = closest(name.toUpperCase(), known);
    const hint = meant === undefined ? '' : `. Did you mean ${meant}?`;
    if (isVariable(name)) {
      return `${name} in .env has no effect: the compose file does not pass it on${hint}`;
    }
    const isOurs = meant !== undefined || OUR_PREFIX.test(name) || SHARED_PREFIX.test(name);
    return isOurs ? `${name} in .env is not a setting of Rockpool${hint}` : [];
  });
}

/** Returns the value of COMPOSE_FILE. If several lines set the variable, the last line counts. */
export function composeFilesOf(content: string): string | undefined {
  return [...content.matchAll(/^[ \t]*(?:export\s+)?COMPOSE_FILE\s*[=:]([^#\n]*)/gm)].at(-1)?.[1];
}

function closest(name: string, known: readonly string[]): string | undefined {
  for (let edits = 0; edits <= EDITS_MAX; edits += 1) {
    const found = known.find((other) => isWithin(edits, name, other));
    if (found !== undefined) return found;
  }
  return known.find((other) => other === `ROCKPOOL_${name}` || name === `ROCKPOOL_${other}`);
}

/** Returns true if the Levenshtein distance between the two strings is at most `edits`. */
function isWithin(edits: number, one: string, other: string): boolean {
  if (edits < 0) return false;
  if (one === '' || other === '') return one.length + other.length <= edits;
  if (one[0] === other[0]) return isWithin(edits, one.slice(1), other.slice(1));
  return (
    isWithin(edits - 1, one.slice(1), other) ||
    isWithin(edits - 1, one, other.slice(1)) ||
    isWithin(edits - 1, one.slice(1), other.slice(1))
  );
}
