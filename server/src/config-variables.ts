// Lists all settings of a node with their defaults. docs/reference/settings.md is generated from this table. The names
// are environment variables, and keys in the JSON file that ROCKPOOL_CONFIG names.

interface Variable {
  readonly initial: string;
  readonly means: string;
}

const variable = (initial: string, means: string): Variable => ({ initial, means });

export const VARIABLES = {
  ROCKPOOL_CONFIG: variable(
    '',
    'JSON file with any of these settings; the environment has priority',
  ),
  ROCKPOOL_HOST: variable('', 'public host name; required for a public deployment'),
  ROCKPOOL_FORMER_HOSTS: variable('', 'earlier host names, oldest first, separated by commas'),
  ROCKPOOL_PUBLIC_ORIGIN: variable('', 'public origin, if it is not https://ROCKPOOL_HOST'),
  ROCKPOOL_PHONE_ORIGIN: variable(
    '',
    'second origin, https://IP:PORT, for devices without passkeys',
  ),
  ROCKPOOL_APP_ORIGINS: variable(
    '',
    'origins of the apps that members may approve, separated by commas; localhost allows all its ports',
  ),
  ROCKPOOL_PAPER_OFFER: variable(
    'yes',
    'no: the page does not offer an account with only a paper key to whoever can make no passkey',
  ),
  ROCKPOOL_DATA: variable('data', 'data directory of this node'),
  ROCKPOOL_DISK_FREE_MIN: variable(
    '256',
    'MB that must stay free on the disk of ROCKPOOL_DATA; changes are refused unless a majority of the nodes has that much',
  ),
  ROCKPOOL_DISK_BALLAST: variable(
    '32',
    'MB to reserve on that disk, which are released when it is full',
  ),
  ROCKPOOL_BACKUP_DIR: variable(
    '',
    'folder for a backup every day, if this node is to make them. A mailbox copies the backups of pools into it',
  ),
  ROCKPOOL_BACKUP_KEY: variable(
    '',
    'public key that encrypts all backups (from rockpool backup --new-key), or none',
  ),
  ROCKPOOL_HTTP_ADDRESS: variable('127.0.0.1', 'address that HTTP and WebSockets listen on'),
  ROCKPOOL_HTTP_PORT: variable('8080', 'port that HTTP and WebSockets listen on (0: any free one)'),
  ROCKPOOL_PEER_ADDRESS: variable('0.0.0.0', 'address that the peer port listens on'),
  ROCKPOOL_PEER_PORT: variable('7400', 'peer port, for connections between nodes'),
  ROCKPOOL_PEER_ANNOUNCE: variable(
    '',
    'HOST:PORT at which the other nodes reach this one, if it has changed',
  ),
  ROCKPOOL_PEERS: variable('', 'new addresses of moved peers: NAME=HOST:PORT, separated by commas'),
  ROCKPOOL_MACHINE: variable(
    '',
    'name of the machine on which this node runs (empty: the host of its peer address)',
  ),
  ROCKPOOL_ZONE: variable('', 'name of its zone: machines that can fail together'),
  ROCKPOOL_CLUSTER_SECRET_FILE: variable(
    '',
    'file with the secret by which empty nodes join, the same on all nodes',
  ),
  ROCKPOOL_CLUSTER_NODES: variable(
    '',
    'where an empty node finds the others: one name with all their addresses, or a list of HOST[:PORT]',
  ),
  ROCKPOOL_CLUSTER_SIZE: variable('3', 'how many nodes rockpool form waits for'),
  ROCKPOOL_STUN_ADDRESS: variable(
    '',
    'addresses STUN listens on, separated by commas (empty: all)',
  ),
  ROCKPOOL_STUN_PORT: variable('3478', 'port of the STUN server (0: off)'),
  ROCKPOOL_STUN_ALTERNATE_PORT: variable(
    '',
    'second port; with two addresses, clients can test their NAT',
  ),
  ROCKPOOL_STUN_TCP: variable('no', 'yes: answers STUN over TCP too'),
  ROCKPOOL_STUN_SHARE_PORT: variable(
    'no',
    'yes: several nodes of this machine share one STUN port',
  ),
  ROCKPOOL_STUN_BATCHED: variable('yes', 'no: receives and sends STUN one datagram at a time'),
  ROCKPOOL_STUN_URLS: variable(
    '',
    'STUN servers for clients, separated by commas (empty: own host and port)',
  ),
  ROCKPOOL_RELAY: variable('no', 'yes: clients use the relay that rockpool init configures'),
  ROCKPOOL_RELAY_DIR: variable(
    'relay',
    'directory with the configuration and secret of that relay',
  ),
  ROCKPOOL_TURN_URLS: variable(
    '',
    'your own TURN servers, turn:HOST:PORT or turns:HOST:PORT, separated by commas',
  ),
  ROCKPOOL_TURN_SECRET_FILE: variable('', 'file with the secret that the TURN servers share'),
  ROCKPOOL_TURN_USERNAME: variable('', 'instead of that file: a username that all clients share'),
  ROCKPOOL_TURN_PASSWORD_FILE: variable('', 'file with the password of that username'),
  ROCKPOOL_PUSH_SERVICES: variable(
    'known',
    'push services that get notifications: known and further origins, separated by commas, or none',
  ),
  ROCKPOOL_PUSH_CONTACT: variable(
    '',
    'mailto: or https: address at which push services can reach you (empty: the public origin)',
  ),
  ROCKPOOL_NOTIFY_SERVICE: variable(
    '',
    'origin of a rockpool notify that signs and sends them (empty: the nodes do)',
  ),
  ROCKPOOL_ALERT_WEBHOOK: variable('', 'URL that gets a message when a problem begins or ends'),
  ROCKPOOL_METRICS_ADDRESS: variable('127.0.0.1', 'address of the private metrics listener'),
  ROCKPOOL_METRICS_PORT: variable('9464', 'port of the private metrics listener (0: off)'),
  ROCKPOOL_TRUSTED_PROXIES: variable(
    'loopback',
    'addresses or networks of proxies whose X-Forwarded-For is used',
  ),
  ROCKPOOL_WEB_DIR: variable(
    '',
    'directory of the built web client (empty: that of this installation)',
  ),
  ROCKPOOL_INSTALLERS: variable(
    '',
    "folder or https: address with the desktop app's installers (empty: those of this installation)",
  ),
  ROCKPOOL_LOG_LEVEL: variable('info', 'fatal, error, warn, info, debug, trace or silent'),
  ROCKPOOL_LOG_FORMAT: variable('json', 'text: one readable line for each log entry'),
} as const satisfies Readonly<Record<string, Variable>>;

export type VariableName = keyof typeof VARIABLES;

export const VARIABLE_PREFIX = 'ROCKPOOL_';

export function isVariable(name: string): name is VariableName {
  return Object.hasOwn(VARIABLES, name);
}
