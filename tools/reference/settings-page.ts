// Renders docs/reference/settings.md. Nodes and the mailbox have tables of their variables. The others are read where they
// are needed, so they are explained here, and compared with the names that the sources and the compose files use.
import { VARIABLES } from '../../server/src/config-variables.ts';
import { MACHINE_VARIABLES } from '../../server/src/launcher/machine/machine-settings.ts';
import { MAILBOX_OPTIONS, MAILBOX_VARIABLES } from '../../server/src/mailbox/settings.ts';
import { isTestCode, type RepositoryFile } from '../rules/repository.ts';

type Rows = Readonly<Record<string, readonly [initial: string, means: string]>>;

const IN_SOURCE = /\b(?:ROCKPOOL|HEALTH)_\w*[A-Z\d]\b/g;
const IN_COMPOSE = /(?<=[^$]\$\{)[A-Z]\w+/g;
/** Rockpool sets these itself, for programs that it starts. */
const INTERNAL = ['ROCKPOOL_CHOOSER_TITLE', 'ROCKPOOL_NOTIFICATION'];

const NODE: Rows = Object.fromEntries(
  Object.entries(VARIABLES).map(([name, { initial, means }]) => [name, [initial, means]]),
);

const HEALTH: Rows = {
  HEALTH_CHECKS: ['yes', 'no: the node checks nothing'],
  HEALTH_FRONT_DOOR: [
    '',
    "private address of this machine's reverse proxy, such as https://127.0.0.1",
  ],
  HEALTH_OWN_HOSTS: [
    '',
    'in a container: the names of its machine, whose STUN and relay are then asked at the default gateway',
  ],
  HEALTH_STUN_SOCKET: [
    '',
    "Unix socket by which rockpool stun passes its counters to a node's metrics",
  ],
};

const MAILBOX: Rows = {
  ROCKPOOL_MAILBOX: [
    '',
    'yes or no: whether a mailbox runs (empty: yes in one container and for new data of rockpool up)',
  ],
  ROCKPOOL_MAILBOX_MACHINE: [
    '',
    'with containers on several machines: the address of the one with the mailbox; it wins over ROCKPOOL_MAILBOX',
  ],
  ...Object.fromEntries(
    Object.entries(MAILBOX_VARIABLES).map(([option, name]) => {
      const { help } = MAILBOX_OPTIONS[option as keyof typeof MAILBOX_VARIABLES];
      const [, means = help, initial = ''] = /^(.*) \(default: (\d+)\)$/.exec(help) ?? [];
      return [name, [initial, `like --${option}: ${means}`]];
    }),
  ),
  ROCKPOOL_MAILBOX_S3_REGION: ['us-east-1', 'the region of the bucket for backups'],
  ROCKPOOL_MAILBOX_S3_KEY_ID: ['', 'the id of the access key for that bucket'],
  ROCKPOOL_MAILBOX_S3_SECRET: ['', 'the secret of that key'],
};

const CONTAINERS: Rows = {
  FRONT_DOOR_SCHEME: ['https', 'http: a proxy of yours in front of it does the TLS'],
  FRONT_DOOR_HTTP: ['80', 'PORT or ADDRESS:PORT at which the reverse proxy takes HTTP'],
  FRONT_DOOR_HTTPS: ['443', 'PORT or ADDRESS:PORT at which the reverse proxy takes HTTPS'],
  STUN_HOST: ['', 'name or IPv4 address at which clients reach STUN (empty: ROCKPOOL_HOST)'],
  STUN_PORT: ['3478', 'port of STUN'],
  RELAY_HOST: ['', 'name or IPv4 address at which clients reach the relay (empty: ROCKPOOL_HOST)'],
  RELAY_ADDRESS: ['', 'public IPv4 address of the relay on this machine (empty: looked up in DNS)'],
  RELAY_PORT: ['3479', 'port of the relay'],
  RELAY_PORT_RANGE: [
    '49152-53247',
    'ports for relayed connections, each of which takes one or two',
  ],
  RELAY_SECRET: [
    '',
    'secret that the nodes share with the relay (empty: a random one is made once)',
  ],
  MACHINE_ADDRESS: ['', 'address at which the other machines of the cluster reach this one'],
  MACHINE_PEERS: [
    '',
    'addresses of other machines through which this one joins, separated by commas',
  ],
  CLUSTER_SECRET: [
    '',
    'secret by which empty nodes join, the same on all machines (empty: a random one is made once)',
  ],
  MACHINE_TOKEN: [
    '',
    'token with which a further machine joins, in place of MACHINE_PEERS and CLUSTER_SECRET',
  ],
  BUILD_NETWORK: ['default', 'network that Docker uses while it builds the images, such as host'],
};

const AGENT: Rows = {
  ROCKPOOL_SERVER: ['', 'like --server: the address at which people open Rockpool'],
  ROCKPOOL_AGENT_DATA: [
    '',
    'like --data: the data directory, for the agent, its commands and the library',
  ],
  ROCKPOOL_PASSPHRASE_FILE: [
    '',
    'file with the passphrase that protects the keys, or - for standard input',
  ],
  ROCKPOOL_AGENT_DIRECT_PORT: [
    'any',
    'like --direct-port: the TCP port for TLS connections with other agents, or off',
  ],
  ROCKPOOL_ALWAYS_ON: [
    '',
    'yes: like --always-on; no: like --no-always-on. With containers, yes starts such an agent',
  ],
  ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY: [
    'no',
    'yes: like --for-everybody. With containers, the default is yes',
  ],
  ROCKPOOL_AGENT_DISK_LIMIT: [
    '',
    'like --disk-limit: a size such as 20GB, or none (empty: 10GB if it is always on)',
  ],
  ROCKPOOL_APP_PASS: [
    '',
    'for programs that use rockpool/room: the line from rockpool pools app-pass',
  ],
  ROCKPOOL_AGENT_TRAY: ['', 'off: rockpool open starts no icon in the tray'],
  ROCKPOOL_BROWSER: ['', 'like --browser of rockpool open: the browser that shows the window'],
};

/** Throws if a variable is used and not explained, or the other way round. */
export function renderSettingsPage(files: readonly RepositoryFile[]): string {
  const namesIn = (path: RegExp, name: RegExp) =>
    files.flatMap(
      (it) => (path.test(it.path) && !isTestCode(it.path) && it.text.match(name)) || [],
    );
  const ofCompose = new Set(namesIn(/^deploy\/[^/]+\.yml$/, IN_COMPOSE));
  const used = ofCompose.union(new Set(namesIn(/^bin\/|\/src\/.*\.ts$/, IN_SOURCE)));
  const explained = [
    ...Object.keys({
      ...NODE,
      ...MACHINE_VARIABLES,
      ...HEALTH,
      ...MAILBOX,
      ...CONTAINERS,
      ...AGENT,
    }),
    ...INTERNAL,
  ];
  const different = [...used.symmetricDifference(new Set(explained))];
  if (different.length > 0)
    throw new Error(`add or remove ${different.join(', ')} in tools/reference/settings-page.ts`);
  const table = (rows: Rows) => tableOf(rows, ofCompose);
  return `# Settings

This page lists the environment variables of [nodes](#nodes), [the mailbox](#the-mailbox), [one container](#one-container),
[separate containers](#containers) and [the agent](#the-agent). With separate containers, the file \`deploy/.env\` takes those that have a mark in the column \`.env\`.
\`npm run reference\` generates the page.

## Nodes

A node reads each setting from the environment, or else from the JSON file that \`ROCKPOOL_CONFIG\` names, which has the
same names as keys. Only \`ROCKPOOL_HOST\` is required.

\`rockpool config\` prints the settings in force and where each comes from. It exits with 1 if a node or the mailbox would
refuse them.

${table(NODE)}

- Other pages explain [forming a cluster](../operating/other-ways.md#on-three-machines), [machines and zones](../operating/votes.md),
  [backups](../operating/backup.md), [STUN and relays](../operating/relay-and-stun.md), [notifications](../operating/push.md)
  and [installers](../using/get-the-app.md#for-operators).
- In paths, \`~/\` is your home directory. The path of \`ROCKPOOL_DATA\` may have at most 90 bytes.
- After a [change of the host name](../operating/machines.md#move-to-another-host-name), set \`ROCKPOOL_FORMER_HOSTS\`.
- Before a node rewrites the day's backup, it waits 20 times as long as the last one took, up to an hour. If the file is
  from before a restore or recovery, the node keeps it, and adds the time to its name.
- Batches of STUN have up to 64 datagrams, and need Linux on x64 or arm64. If they fail, the log says why.
- \`ROCKPOOL_TRUSTED_PROXIES\` also takes the words \`loopback\`, \`linklocal\` and \`uniquelocal\`.
- \`ROCKPOOL_TURN_URLS\` also takes \`turn:HOST:PORT?transport=tcp\`. \`ROCKPOOL_STUN_SHARE_PORT\` needs Linux.
- Without \`ROCKPOOL_ALL_IN_ONE\`, the nodes of \`rockpool up\` get only the variables for the disk, backups, logs, notifications and installers.
- A node refuses to start with a wrong value or an unknown \`ROCKPOOL_\` name. It ignores the variables of the agent and the
  mailbox, and those that Kubernetes and Docker's links set for services whose names begin with \`rockpool\`.

### Changes without a restart

After \`rockpool reload\` or SIGHUP, a node reads the JSON file and its secret files again. \`systemctl reload rockpool-node\`
also gives it the variables of the service. With containers, edit \`.env\` and run \`./apply\`.

The log level, \`ROCKPOOL_STUN_URLS\` and the settings of backups, relay and TURN change at once, and clients get them when they
next connect. The command and the log name the changes that need a restart. If any setting is wrong, the old ones stay.

### Health checks

These tell a node how to check the reverse proxy, STUN and the relay. It reads them only from the environment, and the compose
files set those that they need. Reserved names such as \`example.org\` are never checked.

${table(HEALTH)}

## The mailbox

Sizes are in megabytes. The other options are those of [\`rockpool mailbox\`](commands.md#rockpool-mailbox).

${table(MAILBOX)}

## One container

The [container of a machine](../../deploy/README.md) takes the variables of a node (but no \`ROCKPOOL_CONFIG\`), those of the
mailbox, and these. By default its log is text, STUN is not batched, and its node has the HTTP port 7480 on loopback.

| variable | value |
| --- | --- |
${Object.entries(MACHINE_VARIABLES)
  .map(([name, { means }]) => `| \`${name}\` | ${means} |`)
  .join('\n')}

## Containers

These are read by the compose files of the [deployment with separate containers](../operating/other-ways.md).

${table(CONTAINERS)}

## The agent

An option of [\`rockpool agent\`](commands.md#rockpool-agent) wins over its variable.

${table(AGENT)}
`;
}

function tableOf(rows: Rows, ofCompose: ReadonlySet<string>): string {
  const lines = Object.entries(rows).map(([name, [initial, means]]) => {
    const cells = [
      `\`${name}\``,
      initial && `\`${initial}\``,
      ofCompose.has(name) ? '✓' : '',
      means,
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return ['| variable | default | `.env` | meaning |', '| --- | --- | --- | --- |', ...lines].join(
    '\n',
  );
}
