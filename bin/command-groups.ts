// Chooses the groups of commands that the program loads.

import { type GroupLoader, installationCommands } from '@rockpool/cli';

/** The commands of servers that run for long or often. No command for devices has one of these names. */
const OF_SERVERS = [
  ...['up', 'node', 'mailbox', 'stun', 'relay'],
  ...['init', 'invite', 'backup', 'join', 'may-stop', 'accounts', 'config'],
];
/** Servers and devices both have a `status` command. Only these options need the one for devices. */
const AGENT_STATUS_OPTIONS = ['--agent', '--help', '-h'];

const devices: GroupLoader = async () => (await import('@rockpool/desktop/cli')).deviceCommands;
const servers: GroupLoader = async () => (await import('@rockpool/server/cli')).serverCommands;

/** Each group takes tenths of a second to load, so a command loads only its own if that is known. */
export async function loadersOf([name = '', ...args]: readonly string[]): Promise<
  readonly GroupLoader[]
> {
  const isNodeStatus = name === 'status' && !args.some((it) => AGENT_STATUS_OPTIONS.includes(it));
  if (isNodeStatus || OF_SERVERS.includes(name)) return [servers];
  const { commandLoaders } = await import('@rockpool/desktop/load-command');
  const load = commandLoaders().get(name);
  if (load === undefined) return [devices, servers, () => installationCommands([devices, servers])];
  // Those of servers are loaded only if they may have a command of the same name.
  return [async () => ({ title: name, commands: [await load()] }), servers];
}
