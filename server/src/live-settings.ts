// Keeps the settings in force on a running node. A reload applies either all reloadable changes or none.

import type { Environment } from '@rockpool/cli';
import type { FastifyBaseLogger } from 'fastify';
import { type Config, readConfig } from './config.ts';
import { VARIABLE_PREFIX, VARIABLES, type VariableName } from './config-variables.ts';
import { OperatorFailure } from './operator-errors.ts';
import { gatherSettings, readSettingsFile } from './settings.ts';
import { openRelayAccess, type RelayAccess, secretDigest } from './turn/relay-access.ts';
import { secretFileOf } from './turn/turn-settings.ts';

/** A reload applies the variables that match this pattern. All other variables need a restart. */
const RELOADED = /^ROCKPOOL_(CONFIG|APP_ORIGINS|LOG_LEVEL|STUN_URLS|RELAY\w*|TURN_\w+|BACKUP_\w+)$/;
const NAMES = Object.keys(VARIABLES) as readonly VariableName[];

const STATIC_TURN_WARNING =
  'every member learns the one password of the TURN server and can keep it: ROCKPOOL_TURN_SECRET_FILE gives ' +
  'each of them a password that expires within 12 hours (docs/operating/relay-and-stun.md)';

/** Lists the names of the settings whose values have changed. */
export interface Reloaded {
  readonly applied: readonly string[];
  readonly needRestart: readonly string[];
}

type Refused = { readonly problems: readonly string[] };

export class LiveSettings {
  readonly #log: FastifyBaseLogger;
  #config: Config;
  #relays: () => RelayAccess;
  #relayDigest: string | undefined;
  #env: Environment;
  /** The current configuration was parsed from these raw values. */
  #values: Environment;
  #changed: () => void = () => {};

  /** `config` must have been loaded from `env`. Throws an OperatorFailure if a secret cannot be read. */
  constructor(config: Config, env: Environment, log: FastifyBaseLogger) {
    this.#log = log;
    this.#config = config;
    this.#relays = this.#openRelays(config);
    this.#env = env;
    const file = readSettingsFile(env);
    this.#values = valuesOf(env, file.ok ? file.content : {});
  }

  get config(): Config {
    return this.#config;
  }

  /** Returns a digest of the relay's secret, if this node has a relay of its own. */
  get relayDigest(): string | undefined {
    return this.#relayDigest;
  }

  readonly relays = (): RelayAccess => this.#relays();

  onChange(listener: () => void): void {
    this.#changed = listener;
  }

  /** Reads the secrets and the file named by ROCKPOOL_CONFIG again. If `env` is given, later reloads use it too. */
  reload(env = this.#env): Reloaded | Refused {
    const file = readSettingsFile(env);
    if (!file.ok) return { problems: [file.problem] };
    const atNextStart = readConfig(env, file.content);
    if (!atNextStart.ok) return atNextStart;
    const wanted = valuesOf(env, file.content);
    const changed = NAMES.filter((name) => {
      const { initial } = VARIABLES[name];
      return (wanted[name] ?? initial) !== (this.#values[name] ?? initial);
    });
    const applied = changed.filter((name) => RELOADED.test(name));
    // The settings are parsed again with only the reloadable changes, because the URLs for clients are derived from the
    // host and ports that are still in use.
    const values = {
      ...this.#values,
      ...Object.fromEntries(applied.map((name) => [name, wanted[name]])),
    };
    const next = readConfig(values, {});
    if (!next.ok) return next;
    try {
      this.#relays = this.#openRelays(next.config);
    } catch (error) {
      if (!(error instanceof OperatorFailure)) throw error;
      return { problems: [error.message] };
    }
    this.#config = next.config;
    this.#env = env;
    this.#values = values;
    this.#log.level = next.config.logLevel;
    this.#changed();
    return { applied, needRestart: changed.filter((name) => !RELOADED.test(name)) };
  }

  #openRelays({ turn, relay }: Config): () => RelayAccess {
    const relays = openRelayAccess(turn, Date.now);
    if (turn.access?.kind === 'password') this.#log.warn(STATIC_TURN_WARNING);
    const ofCluster = turn.access?.kind === 'secret' && turn.access.isOfCluster && turn.access.file;
    this.#relayDigest = ofCluster
      ? secretDigest(ofCluster, true)
      : relay && secretDigest(secretFileOf(relay));
    return relays;
  }
}

function valuesOf(env: Environment, file: unknown): Environment {
  const { given } = gatherSettings(env, file);
  // Variables without the prefix are kept, because the compose file uses them for the addresses of STUN and the relay.
  const others = Object.entries(env).filter(([name]) => !name.startsWith(VARIABLE_PREFIX));
  return Object.fromEntries([...others, ...[...given].map(([name, { value }]) => [name, value])]);
}
