// The systemd units that `rockpool service install` writes. Pure.

export type ServiceKind = 'node' | 'mailbox' | 'agent';

export interface UnitFacts {
  /** The `node` program. It may be older than Node 24: rockpool.cjs then finds a newer one. */
  readonly node: string;
  /** bin/rockpool.cjs. */
  readonly command: string;
  readonly settingsFile: string;
}

/** Where systemd keeps the data of the node. */
export const NODE_DATA = '/var/lib/rockpool';
export const MAILBOX_DATA = '/var/lib/rockpool-mailbox';

/** What starts a service once it is enabled. */
export const START_TARGETS: Readonly<Record<ServiceKind, string>> = {
  node: 'multi-user.target',
  mailbox: 'multi-user.target',
  agent: 'default.target',
};

const SYSTEM_PATH = ['/usr/local/bin', '/usr/bin', '/bin'];

export function unitText(kind: ServiceKind, facts: UnitFacts): string {
  return { node: nodeUnit, mailbox: mailboxUnit, agent: agentUnit }[kind](facts);
}

function commandOf({ node, command }: UnitFacts): string {
  return `${quoted(node)} ${quoted(command.replaceAll('$', '$$$$'))}`;
}

/** Restarts do not help against invalid settings (exit code 2). */
function serviceLines(kind: ServiceKind, facts: UnitFacts, options = ''): string {
  const { node, settingsFile } = facts;
  const path = new Set([node.replace(/\/[^/]*$/, ''), ...SYSTEM_PATH]);
  return `[Service]
Type=exec
ExecStart=${commandOf(facts)} ${kind}${options}
Environment=${quoted(`PATH=${[...path].join(':')}`)}
EnvironmentFile=-${escaped(settingsFile)}
Restart=on-failure
RestartSec=5
RestartPreventExitStatus=2`;
}

/**
 * systemd gives a service a user of its own, and its data to that user. It does so only if the directory itself belongs to somebody else,
 * so files that root has added there, for example with `rockpool recover` or `restore`, are given to that user before each start.
 */
function handOver(data: string): string {
  return `ExecStartPre=+/bin/chown --recursive --no-dereference --reference=${data}/ ${data}/`;
}

function nodeUnit(facts: UnitFacts): string {
  return `[Unit]
Description=Rockpool node
Wants=network-online.target
After=network-online.target

${serviceLines('node', facts)}
${handOver(NODE_DATA)}
# systemd reads the settings anew for this command, which passes them on.
ExecReload=${commandOf(facts)} reload --environment
Environment=ROCKPOOL_DATA=${NODE_DATA}
${confinement('rockpool')}

[Install]
WantedBy=${START_TARGETS.node}
`;
}

/** systemd splits the value of `$MAILBOX_OPTIONS` into words. */
function mailboxUnit(facts: UnitFacts): string {
  return `[Unit]
Description=Rockpool mailbox
Wants=network-online.target
After=network-online.target

${serviceLines('mailbox', facts, ` --data ${MAILBOX_DATA} $MAILBOX_OPTIONS`)}
${handOver(MAILBOX_DATA)}
${confinement('rockpool-mailbox')}

[Install]
WantedBy=${START_TARGETS.mailbox}
`;
}

/** A user and directories of its own, and few rights. JavaScript needs memory that is writable and executable. */
function confinement(name: string): string {
  return `# For the Node that Rockpool fetches if that of the system is too old.
Environment=HOME=/var/cache/${name}

DynamicUser=yes
StateDirectory=${name}
StateDirectoryMode=0700
CacheDirectory=${name}
CacheDirectoryMode=0700
UMask=0077
CapabilityBoundingSet=
LockPersonality=yes
PrivateDevices=yes
PrivateUsers=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHome=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
SystemCallArchitectures=native
SystemCallErrorNumber=EPERM
SystemCallFilter=@system-service
SystemCallFilter=~@privileged`;
}

function agentUnit(facts: UnitFacts): string {
  return `[Unit]
Description=Rockpool agent

${serviceLines('agent', facts)}
NoNewPrivileges=yes

[Install]
WantedBy=${START_TARGETS.agent}
`;
}

/** One word of a setting in which systemd splits words and replaces `%`. */
function quoted(text: string): string {
  const word = escaped(text).replace(/["\\]/g, '\\$&');
  return /[\s"'\\]/.test(word) ? `"${word}"` : word;
}

function escaped(text: string): string {
  return text.replaceAll('%', '%%');
}
