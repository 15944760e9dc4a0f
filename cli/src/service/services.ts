// The services that systemd can run: where their files are, and what to do after installing or removing them.

import { join } from 'node:path';
import type { Machine } from './machine.ts';
import { MAILBOX_DATA, NODE_DATA, type ServiceKind, START_TARGETS } from './units.ts';

export interface Service {
  readonly kind: ServiceKind;
  readonly name: string;
  readonly unit: string;
  /** The link that `systemctl enable` makes. */
  readonly startLink: string;
  readonly settingsFile: string;
  /** For systemctl and journalctl. */
  readonly scope: readonly string[];
}

export function serviceOf(kind: ServiceKind, { systemSettings, userSettings }: Machine): Service {
  const settings = kind === 'agent' ? userSettings : systemSettings;
  const scope = kind === 'agent' ? ['--user'] : [];
  const units = join(settings, 'systemd', kind === 'agent' ? 'user' : 'system');
  const name = `rockpool-${kind}`;
  const settingsFile = join(settings, 'rockpool', `${kind}.env`);
  const file = `${name}.service`;
  const startLink = join(units, `${START_TARGETS[kind]}.wants`, file);
  return { kind, name, unit: join(units, file), startLink, settingsFile, scope };
}

/** `command` is this `rockpool` as a shell finds it: after a local installation, `rockpool` alone is not found. */
export function stepsAfterInstall(service: Service, command: string): string {
  const { kind, name, unit, settingsFile, scope } = service;
  const systemctl = ['systemctl', ...scope].join(' ');
  const journalctl = ['journalctl', ...scope].join(' ');
  return [
    `Wrote ${unit}.`,
    `Its settings are in ${settingsFile}.`,
    '',
    ...{ node: beforeNode, mailbox: beforeMailbox, agent: beforeAgent }[kind](command),
    `  ${systemctl} enable --now ${name}`,
    ...(kind !== 'agent'
      ? []
      : ['  loginctl enable-linger   # also runs it while you are not logged in']),
    '',
    `After an update or a change of its settings: ${systemctl} restart ${name}`,
    `Its log: ${journalctl} --unit ${name} --follow`,
    `To remove it: ${command} service remove ${kind}`,
  ].join('\n');
}

const beforeNode = (command: string) => [
  'Set ROCKPOOL_HOST there if it is empty. Then create the cluster (or add this node to one with rockpool join), and start the node:',
  `  ${command} init --data ${NODE_DATA}`,
];

const beforeMailbox = () => [
  'Check there that --nodes leads to a node. Let your proxy send /mailbox and /mailbox/* to 127.0.0.1:8060, and start the mailbox:',
];

const beforeAgent = (command: string) => [
  'If this device is not in your account yet, first run this in a terminal, and stop it when it is:',
  `  ${command} agent`,
  'If that asks for a passphrase, write it into a file and set ROCKPOOL_PASSPHRASE_FILE to its path in the settings.',
  'Then start the service:',
];

export function stepsAfterRemove({ kind, name, unit, settingsFile }: Service): string {
  const directory = kind === 'node' ? NODE_DATA : MAILBOX_DATA;
  const data = kind === 'agent' ? 'the data of the agent' : `the data in ${directory}`;
  return `${name} no longer runs, and ${unit} was deleted. ${settingsFile} and ${data} are still there.`;
}
