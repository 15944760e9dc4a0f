// `rockpool config`: prints the settings that a node would start with, or everything that is wrong with them. Starts nothing.

import { existsSync } from 'node:fs';
import { command, type Environment, type Terminal } from '@rockpool/cli';
import { webhookOfCompose, webhookProblems } from '../alerts/webhook-setting.ts';
import { type Config, loadConfig } from '../config.ts';
import { VARIABLES, type VariableName } from '../config-variables.ts';
import { BUCKET_VARIABLES, mailboxProblems } from '../mailbox/settings.ts';
import { OperatorFailure, operatorMessage } from '../operator-errors.ts';
import { withoutPassword } from '../setting-values.ts';
import { gatherSettings, readSettingsFile } from '../settings.ts';
import { openRelayAccess } from '../turn/relay-access.ts';
import { secretFileOf } from '../turn/turn-settings.ts';
import { composeProblems } from './compose-problems.ts';

const PROBLEMS_PRINTED_MAX = 10;
const PROBLEM_CHARACTERS_MAX = 300;

export interface SettingInForce {
  readonly name: string;
  readonly value: string;
  readonly source: 'environment' | 'file' | 'default';
}

export const configCommand = command({
  name: 'config',
  summary: 'shows the settings that a node would start with, or what is wrong with them',
  forms: ['[--json] [--dotenv]'],
  options: {
    json: { help: 'prints one JSON object' },
    dotenv: {
      value: 'FILE',
      help: 'the .env beside a compose file: shows only the settings that the compose file passes on, and also reports names that it does not pass on, and values that the reverse proxy or the relay cannot use',
    },
  },
  notes: 'Starts nothing. Exit code 1 if a node or the mailbox would refuse the settings.',
  async run({ env, terminal, options: { json = false, dotenv } }) {
    // --dotenv is not called --env-file, because Node.js takes that option for itself anywhere on the command line.
    const loaded = loadConfig(env);
    const found = [
      ...(dotenv === undefined ? mailboxProblems(env) : composeProblems(dotenv, env)),
      ...webhookProblems(webhookOfCompose(env)),
      ...(loaded.ok ? relayProblems(loaded.config, env, dotenv) : loaded.problems),
    ];
    // The compose file builds the STUN URL from the host name, so an invalid host name would be reported twice.
    const isHostWrong = dotenv !== undefined && found.some((it) => it.startsWith('ROCKPOOL_HOST '));
    const problems = [...new Set(found)].filter(
      (it) => !isHostWrong || !it.startsWith('ROCKPOOL_STUN_URLS '),
    );
    const settings = [
      ...settingsInForce(env, loaded.ok ? loaded.config : undefined),
      ...mailboxSettings(env),
    ].filter(
      // With --dotenv, defaults are not shown, because the compose file may give the nodes other values.
      ({ name }) => dotenv === undefined || env[name] !== undefined,
    );
    const file = env['ROCKPOOL_CONFIG'] || undefined;
    if (json) terminal.out(JSON.stringify({ ok: problems.length === 0, file, settings, problems }));
    else {
      terminal.out(tableOf(settings, file));
      if (problems.length > 0) printProblems(terminal, problems);
    }
    return problems.length === 0 ? 0 : 1;
  },
});

/** Reads the relay's secret to check it, but never prints the secret. */
function relayProblems(
  { turn, relay }: Config,
  env: Environment,
  dotenv: string | undefined,
): readonly string[] {
  // `rockpool init` creates the secret, and may not have run yet.
  if (relay !== undefined && !existsSync(secretFileOf(relay))) return [];
  if (dotenv !== undefined && relay === undefined && turn.access && !existsSync(turn.access.file)) {
    const file = secretFileOf({ dir: env['ROCKPOOL_RELAY_DIR'] ?? '' });
    if (turn.access.file === file && /^\S+$/.test(env['RELAY_SECRET'] ?? '')) return [];
    return [
      `Write the secret of the TURN servers into .env as RELAY_SECRET, and name ${file} as its file`,
    ];
  }
  try {
    openRelayAccess(turn, Date.now);
    return [];
  } catch (error) {
    if (error instanceof OperatorFailure) return [error.message];
    throw error;
  }
}

/** Omits empty settings, which have no effect. */
function settingsInForce(env: Environment, config: Config | undefined): readonly SettingInForce[] {
  const file = readSettingsFile(env);
  const { given } = gatherSettings(env, file.ok ? file.content : {});
  const asRead = config === undefined ? {} : valuesOf(config);
  const names = Object.keys(VARIABLES) as VariableName[];
  return names.flatMap((name) => {
    const setting = given.get(name);
    const value = asRead[name] ?? setting?.value ?? VARIABLES[name].initial;
    const source = setting?.source ?? 'default';
    if (name === 'ROCKPOOL_ALERT_WEBHOOK' && value !== '')
      return [{ name, value: '(hidden)', source }];
    return value === '' ? [] : [{ name, value: withoutPassword(value), source }];
  });
}

/** A node ignores the mailbox's settings, but they are shown because one file often configures both the node and the mailbox. */
function mailboxSettings(env: Environment): readonly SettingInForce[] {
  return Object.entries(env).flatMap(([name, value]) =>
    name.startsWith('ROCKPOOL_MAILBOX') && value
      ? [
          {
            name,
            value: name === BUCKET_VARIABLES.secret ? '(hidden)' : value,
            source: 'environment',
          },
        ]
      : [],
  );
}

/** Returns the values that a node actually uses for the settings that it derives or normalises. */
function valuesOf({ stun, ...config }: Config): Partial<Record<VariableName, string>> {
  return {
    ROCKPOOL_PUBLIC_ORIGIN: config.publicOrigin,
    ROCKPOOL_DATA: config.dataDir,
    ROCKPOOL_STUN_TCP: stun.tcp ? 'yes' : 'no',
    ROCKPOOL_STUN_SHARE_PORT: stun.sharePort ? 'yes' : 'no',
    ROCKPOOL_STUN_BATCHED: stun.batched ? 'yes' : 'no',
    ROCKPOOL_STUN_URLS: config.stunUrls.join(','),
    ROCKPOOL_RELAY: config.relay === undefined ? 'no' : 'yes',
    ROCKPOOL_WEB_DIR: config.webDir,
    ROCKPOOL_LOG_LEVEL: config.logLevel,
    ROCKPOOL_LOG_FORMAT: config.logFormat,
  };
}

function tableOf(settings: readonly SettingInForce[], file: string | undefined): string {
  const widthOf = (texts: readonly string[]) => Math.max(...texts.map(({ length }) => length));
  const nameWidth = widthOf(settings.map(({ name }) => name));
  const valueWidth = widthOf(settings.map(({ value }) => value));
  const lines = settings.map(({ name, value, source }) => {
    const from = source === 'file' ? file : source;
    return `${name.padEnd(nameWidth)}  ${value.padEnd(valueWidth)}  ${from}`;
  });
  return lines.join('\n');
}

/**
 * Prints only the first problems, and truncates long problems, because if ROCKPOOL_CONFIG names the wrong file, every
 * line of that file may cause a problem.
 */
export function printProblems(terminal: Terminal, problems: readonly string[]): void {
  const words = 'Rockpool cannot start with this configuration';
  terminal.error(operatorMessage('CLI_CONFIG_INVALID', words));
  for (const problem of problems.slice(0, PROBLEMS_PRINTED_MAX)) {
    const isLong = problem.length > PROBLEM_CHARACTERS_MAX;
    terminal.error(`  ${isLong ? `${problem.slice(0, PROBLEM_CHARACTERS_MAX)}…` : problem}`);
  }
  const more = problems.length - PROBLEMS_PRINTED_MAX;
  if (more > 0) terminal.error(`  and ${more} more ${more === 1 ? 'problem' : 'problems'}`);
}
