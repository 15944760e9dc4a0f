// The options of an always-on agent, which `rockpool agent` and `rockpool service install` share.

import { type Environment, UsageError } from './command.ts';
import { parserOptions } from './read-options.ts';

export const ALWAYS_ON_DECLARATIONS = {
  'always-on': {
    help: 'keep your pools, with files of any size, for members who come at different times (or ROCKPOOL_ALWAYS_ON=yes); saved for later starts',
  },
  'no-always-on': { help: 'be an ordinary device again' },
  'for-everybody': {
    help: 'also join and keep the pool of anybody on your server who asks; for administrators (or ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY=yes)',
  },
  'disk-limit': {
    value: 'SIZE',
    help: 'such as 20GB, or none: delete the oldest files of others to stay below it (or ROCKPOOL_AGENT_DISK_LIMIT; default: 10GB if always on); saved for later starts',
  },
} as const;

/** The same for `readOptions`. */
export const ALWAYS_ON_OPTIONS = parserOptions(ALWAYS_ON_DECLARATIONS);

interface Options {
  readonly 'always-on'?: boolean | undefined;
  readonly 'no-always-on'?: boolean | undefined;
  readonly 'for-everybody'?: boolean | undefined;
  readonly 'disk-limit'?: string | undefined;
}

/** Undefined where neither an option nor a variable says anything. */
export interface AlwaysOnChoice {
  readonly isAlwaysOn: boolean | undefined;
  readonly isForEverybody: boolean;
  /** Infinite for `none`. */
  readonly diskLimitBytes: number | undefined;
}

export const DISK_LIMIT_FORM = 'a size of at least 1 MB with its unit, such as 20GB, or none';
const DISK_LIMIT_BYTES_MIN = 1_000_000;
const SIZE = /^([\d.,_' ]*\d) ?(?:([kmgt])(i|ibi|ebi|ilo|ega|iga|era|igs?)?)?(b|bytes?)?$/;
const GROUPED = /^[1-9]\d{0,2}([,_' ]\d{3})+(\.\d+)?$/;

export function parseDiskLimit(typed: string): number | undefined {
  const isNone = ['none', 'no', 'off', 'unlimited'].includes(typed.trim().toLowerCase());
  const bytes = isNone ? Number.POSITIVE_INFINITY : parseSize(typed);
  return bytes !== undefined && bytes >= DISK_LIMIT_BYTES_MIN ? bytes : undefined;
}

/** Reads `20GB`, `20 g`, `1,5 TiB`, `1,500 megabytes`. Undefined for anything else, also for a number without a unit. */
export function parseSize(typed: string): number | undefined {
  const text = typed.trim().toLowerCase().replace(/\s+/g, ' ');
  const [, digits = '', prefix, rest = '', unit] = SIZE.exec(text) ?? [];
  if (prefix === undefined && unit === undefined) return undefined;
  const number = GROUPED.test(digits) ? digits.replace(/[,_' ]/g, '') : digits.replace(',', '.');
  const base = ['i', 'ibi', 'ebi'].includes(rest) ? 1024 : 1000;
  const bytes = Math.round(Number(number) * base ** ' kmgt'.indexOf(prefix ?? ' '));
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** Translates these command-line options into environment variables. */
export function alwaysOnVariables(options: Options): Readonly<Record<string, string>> {
  const { 'for-everybody': isForEverybody, 'no-always-on': isOff, 'disk-limit': limit } = options;
  const isOn = options['always-on'] || isForEverybody;
  if (isOn && isOff) throw new UsageError('--no-always-on contradicts the other options');
  if (limit !== undefined && parseDiskLimit(limit) === undefined) {
    throw new UsageError(`--disk-limit takes ${DISK_LIMIT_FORM}`);
  }
  return {
    ...(isOn || isOff ? { ROCKPOOL_ALWAYS_ON: isOn ? 'yes' : 'no' } : {}),
    ...(isForEverybody ? { ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY: 'yes' } : {}),
    ...(limit === undefined ? {} : { ROCKPOOL_AGENT_DISK_LIMIT: limit }),
  };
}

/** Options win over variables. Throws UsageError. */
export function readAlwaysOn(options: Options, given: Environment): AlwaysOnChoice {
  const env = { ...given, ...alwaysOnVariables(options) };
  const limit = env['ROCKPOOL_AGENT_DISK_LIMIT'] || undefined;
  const diskLimitBytes = limit === undefined ? undefined : parseDiskLimit(limit);
  if (limit !== undefined && diskLimitBytes === undefined) {
    throw new UsageError(`ROCKPOOL_AGENT_DISK_LIMIT must be ${DISK_LIMIT_FORM}`);
  }
  const isOn = yesOrNo(env, 'ROCKPOOL_ALWAYS_ON');
  const isForEverybody =
    isOn !== false && yesOrNo(env, 'ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY') === true;
  return { isAlwaysOn: isForEverybody || isOn, isForEverybody, diskLimitBytes };
}

function yesOrNo(env: Environment, name: string): boolean | undefined {
  const word = env[name]?.trim().toLowerCase() ?? '';
  if (word === '') return undefined;
  if (['yes', 'true', 'on', '1'].includes(word)) return true;
  if (['no', 'false', 'off', '0'].includes(word)) return false;
  throw new UsageError(`${name} must be yes or no`);
}
