// `rockpool service`: lets systemd run a node, a mailbox or an agent.

import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ALWAYS_ON_DECLARATIONS, alwaysOnVariables } from '../always-on-options.ts';
import { type Environment, type Subcommand, UsageError } from '../command.ts';
import { command } from '../declare-command.ts';
import { readShortFile } from '../read-short-file.ts';
import { RECEIVE_INTO } from '../receive-into-option.ts';
import { shellWord } from '../shell-word.ts';
import { COPIES_OF_NPX, type Machine, thisMachine } from './machine.ts';
import { type Service, serviceOf, stepsAfterInstall, stepsAfterRemove } from './services.ts';
import { settingsText, withSettings } from './settings-file.ts';
import { stateOf, writeUnit } from './unit-file.ts';
import { unitText } from './units.ts';

const SETTINGS_BYTES_MAX = 1024 * 1024;

/** The unit of a node hides these directories from it. */
const HIDDEN_FROM_NODE = /^\/(home|root|run\/user|tmp|var\/tmp)\//;

/** `machineOf` is for tests. */
export function serviceCommand(machineOf = thisMachine): Subcommand {
  return command({
    name: 'service',
    summary: 'starts a node, a mailbox or an agent with this machine (systemd)',
    forms: [
      'install|remove [node|mailbox|agent] [--always-on] [--no-always-on] [--for-everybody] [--disk-limit] [--receive-into]',
    ],
    terms: {
      agent: 'a service of yours, which runs as you (the default)',
      node: 'a service of the system, with a user of its own; only root installs it (the default for root)',
      mailbox: 'a service of the system too',
    },
    options: {
      ...ALWAYS_ON_DECLARATIONS,
      'receive-into': RECEIVE_INTO.option,
    },
    notes: [
      'The ROCKPOOL_ variables that are set now become the first settings of the service.',
      'The options are for installing an agent. They change an installed service too.',
    ].join('\n'),
    async run({ env, terminal, options: values, positionals }) {
      const machine = machineOf(env);
      const into = values['receive-into'];
      if (into !== undefined && /\p{Cc}/u.test(into))
        throw new UsageError('--receive-into takes a path without control characters');
      const chosen = {
        ...alwaysOnVariables(values),
        // The service runs in another directory. An empty value turns the saving off.
        ...(into !== undefined && { [RECEIVE_INTO.variable]: into && resolve(into) }),
      };
      const [action, kind = machine.isRoot ? 'node' : 'agent', ...more] = positionals;
      if (action !== 'install' && action !== 'remove') {
        throw new UsageError('say install or remove');
      }
      if ((kind !== 'node' && kind !== 'mailbox' && kind !== 'agent') || more.length > 0) {
        throw new UsageError('say which service: node, mailbox or agent');
      }
      if (Object.keys(chosen).length > 0 && (action !== 'install' || kind !== 'agent')) {
        throw new UsageError('these options belong to: rockpool service install agent');
      }
      const service = serviceOf(kind, machine);
      const problem =
        problemWith(service, machine) ??
        (action === 'install' ? install(service, machine, env, chosen) : remove(service, machine));
      if (problem !== undefined) {
        terminal.error(problem);
        return 1;
      }
      terminal.out(
        action === 'install'
          ? stepsAfterInstall(service, shellWord(machine.command))
          : stepsAfterRemove(service),
      );
      return 0;
    },
  });
}

function problemWith({ kind, unit }: Service, machine: Machine): string | undefined {
  if (kind !== 'agent' && !machine.isRoot) {
    return `A ${kind} is a service of the system: run this command as root.`;
  }
  if (stateOf(unit) === 'changed') {
    return `${unit} has been changed since Rockpool wrote it, and stays as it is. Rename or delete it, then repeat this command.`;
  }
  return undefined;
}

/** Returns the reason if the service cannot be installed. */
function install(
  service: Service,
  machine: Machine,
  env: Environment,
  chosen: Readonly<Record<string, string>>,
): string | undefined {
  const { kind, unit, settingsFile, scope } = service;
  const { runsSystemd, node, command } = machine;
  if (!runsSystemd) {
    return `systemd does not run on this system: let its own service manager run "${command} ${kind}".`;
  }
  if (command.includes(COPIES_OF_NPX)) {
    return `npx keeps ${command} only for a while. Install Rockpool with "npm install --global" first.`;
  }
  // A line break would begin a new directive of the unit.
  const broken = [node, command, settingsFile].find((path) => /\p{Cc}/u.test(path));
  if (broken !== undefined) {
    return `A service cannot use ${JSON.stringify(broken)}, because it has a line break or another control character. Use a path without one.`;
  }
  const hidden = [node, command].find((path) => HIDDEN_FROM_NODE.test(path));
  if (kind !== 'agent' && hidden !== undefined) {
    return `A service of the system cannot use ${hidden}. Install it for all users, for example in /usr/local or /opt.`;
  }
  if (!existsSync(settingsFile)) {
    mkdirSync(dirname(settingsFile), { recursive: true });
    writeFileSync(settingsFile, settingsText(kind, env), { mode: 0o600 });
  }
  if (Object.keys(chosen).length > 0) {
    writeFileSync(
      settingsFile,
      withSettings(readShortFile(settingsFile, SETTINGS_BYTES_MAX), chosen),
    );
  }
  writeUnit(unit, unitText(kind, { node, command, settingsFile }));
  const problem = machine.systemctl([...scope, 'daemon-reload']);
  if (problem === undefined) return undefined;
  // `systemctl --user` needs the session of a login.
  const repeat =
    kind === 'agent'
      ? 'Log in as this user directly, not through su or sudo, and repeat'
      : 'Repeat';
  return `${problem}\nWrote ${unit}, but systemd has not read it. ${repeat} this command.`;
}

/** Returns the reason if the service cannot be removed. */
function remove({ name, unit, startLink, scope }: Service, machine: Machine): string | undefined {
  if (!existsSync(unit)) return `There is no ${unit}.`;
  const problem = machine.systemctl([...scope, 'disable', '--now', name]);
  if (problem !== undefined) return `${problem}\n${name} was not stopped, and stays installed.`;
  rmSync(unit);
  // Only a running systemd has deleted it.
  rmSync(startLink, { force: true });
  machine.systemctl([...scope, 'daemon-reload']);
  return undefined;
}
