// The reasons why a node refuses to start or to serve, or stops. Each one names what an operator can do.
// docs/reference/errors.md is generated from this table.

interface NodeErrorEntry {
  readonly message: string;
  readonly remedy: string;
}

const entry = (message: string, remedy: string): NodeErrorEntry => ({ message, remedy });

const REPLACE_NODE =
  'replace it with a new node: one with an empty directory joins by the secret of the cluster, or by a token.';

export const NODE_ERRORS = {
  STORE_DAMAGED: entry(
    'A stored value has a wrong checksum and is not served.',
    `Check the disk. Leave the node stopped and ${REPLACE_NODE}`,
  ),
  STORE_HOLE: entry(
    'Batches or log entries are missing from the store. The node does not start.',
    `Check the disk. Leave the node stopped and ${REPLACE_NODE}`,
  ),
  STORE_BEHIND: entry(
    'The store lost its newest data, which the node had acknowledged. The node does not start.',
    `If this is an old copy, restore the newest data. Otherwise check the disk, leave the node stopped and ${REPLACE_NODE}`,
  ),
  STORE_VERSION: entry(
    'This version of Rockpool cannot read this data.',
    'Use the version of Rockpool that wrote it, or a newer one.',
  ),
  STORE_IN_USE: entry('Another process uses this data directory.', 'Stop that process first.'),
  STORE_WRITE_FAILED: entry(
    'A write to the store failed. The node stops.',
    'Check whether the disk is full or broken, then start the node again.',
  ),
  STORE_SHORTAGE: entry(
    'The node lacks disk space, memory, or a free file handle. Its data is intact.',
    'Free disk space, or raise the limit of open files above the number of connections (LimitNOFILE= of systemd, ulimits of a container). Then start the node again.',
  ),
  STORE_OPEN_FAILED: entry(
    'The store cannot be opened.',
    "Check that the directory exists, that it and all its files belong to the node's user, and that the disk works.",
  ),
  STORE_EMPTY: entry(
    'The data directory belongs to a node, but its store is empty.',
    `If the directory was moved, restore all of it. Otherwise leave the node stopped and ${REPLACE_NODE}`,
  ),
  STORE_FOREIGN: entry(
    'The store and node.json belong to different nodes or clusters.',
    'Restore the whole data directory of one node.',
  ),
  NODE_NOT_INITIALISED: entry(
    'The data directory was never initialised.',
    'Set ROCKPOOL_DATA to the right directory. For an empty one, run rockpool join (adds a node to a cluster) or rockpool init (creates a cluster).',
  ),
  NODE_ALREADY_INITIALISED: entry(
    'The data directory is initialised already.',
    'Start the node, or name an empty directory for a new cluster.',
  ),
  NODE_FILE_INVALID: entry(
    'node.json, node.key or node.crt is missing or damaged.',
    "Check that they are there and belong to the node's user. A renewed key needs no node.crt.",
  ),
  MEMBER_UNKNOWN: entry(
    'The cluster has no node with this name or id.',
    'Use a name from rockpool status.',
  ),
  MEMBER_NAME_TAKEN: entry(
    'Another node of the cluster has this name.',
    'Choose another name for the new node.',
  ),
  MEMBER_KEY_TAKEN: entry(
    'Another node of the cluster has the same id or key.',
    'Join with an empty data directory.',
  ),
  MEMBER_HAS_LEFT: entry(
    'This node has left the cluster. Its id and key are never accepted again.',
    'Join with an empty data directory.',
  ),
  MEMBERS_TOO_MANY: entry(
    'The cluster has the maximum number of nodes.',
    'Remove a node before adding another one.',
  ),
  MEMBER_LAST: entry('The last node of a cluster cannot be removed.', 'Add another node first.'),
  MEMBER_NEEDED: entry(
    'Without this node, too few nodes would be connected for a majority. Nothing was changed.',
    'First add another node, which can take over the vote, or start the nodes that are not connected.',
  ),
  MEMBER_ITSELF: entry(
    'A node cannot remove itself.',
    'Run the command on another node of the cluster.',
  ),
  MEMBER_ADDRESS_TAKEN: entry(
    'A former node is still listed with the address of a new one.',
    'The new node keeps trying.',
  ),
  FORM_NO_MAJORITY: entry(
    'The cluster has no majority, or this member is still catching up.',
    'Start the nodes that have data. If most have lost theirs, run rockpool recover on one that has it: that may be the last copy. Only with a verified backup may you empty all nodes, and run rockpool form --restore FILE.',
  ),
  FORM_WRONG_ADDRESS: entry(
    'The member does not reach the new node at its address.',
    'Give each node its own ROCKPOOL_PEER_ANNOUNCE, and open its peer port to the others. After a change in DNS, wait a minute.',
  ),
  FORM_SECRET_REFUSED: entry(
    'The other node has another secret, or none.',
    'Give all nodes the same ROCKPOOL_CLUSTER_SECRET_FILE, and restart those that had another.',
  ),
  FORM_UNREADABLE: entry(
    'Two nodes do not understand each other.',
    'Use the same version of Rockpool on all nodes.',
  ),
  FORM_NOT_YET: entry('No cluster can be founded yet.', 'rockpool form keeps trying.'),
  JOIN_TOKEN_UNREADABLE: entry(
    'This is not a complete join token.',
    'Copy the whole line that rockpool token printed.',
  ),
  JOIN_TOKEN_REFUSED: entry(
    'The member refused this token: it was used, is older than an hour, or the member was restarted.',
    'Run rockpool token for a new one.',
  ),
  JOIN_REQUEST_REFUSED: entry(
    'The peer port received an invalid join request.',
    'Use the same version of Rockpool on the new node. If none is joining, an unknown program connected.',
  ),
  JOIN_WRONG_MEMBER: entry(
    'The server at the address in the token is not the member that issued it. It received no data.',
    'Check the address. If the member has another one, run rockpool token --address HOST:PORT there.',
  ),
  JOIN_UNREACHABLE: entry(
    'The member that issued the token cannot be reached. Nothing was changed.',
    'Check that it runs and that its peer port is open to this machine. If it has another address, run rockpool token --address HOST:PORT there.',
  ),
  JOIN_UNDECIDED: entry(
    'Outcome unknown: the node may have been added to the cluster.',
    'If rockpool status on a member lists the new node, remove it there (rockpool remove). Then join with a new token.',
  ),
  NODE_OPTIONS_INVALID: entry(
    'The options of the cluster are invalid.',
    'Correct the options that the message names.',
  ),
  NODE_THREAD_FAILED: entry(
    'The thread of the cluster ended because of a bug in Rockpool or a lack of memory. The node stops.',
    'Start the node again: no acknowledged data is lost. If it happens again, report it with the log lines before it.',
  ),
  FEATURE_LEVEL: entry(
    'The cluster has a newer level than this version of Rockpool knows.',
    'Install the version that the other nodes run, or a newer one, and start the node again on the same data.',
  ),
  LEVEL_NOT_SHARED: entry(
    "The cluster's level cannot rise yet.",
    'Start or update these nodes. The level also rises without a minority that has been away for ten minutes.',
  ),
  KEY_LEVEL: entry(
    'Keys can be renewed from level 2 on.',
    'Update all nodes. The level then rises by itself.',
  ),
  KEY_NOT_STORED: entry(
    'The new key could not be written.',
    'Check whether the disk is full or read-only.',
  ),
  KEY_NOT_LISTED: entry(
    'The node has a new key, but the old one is still accepted.',
    'Start most of the nodes: the renewal then finishes by itself.',
  ),
  BACKUP_DAMAGED: entry(
    'The backup file is damaged.',
    'Use another backup: this one is not restored, not even in part.',
  ),
  BACKUP_VERSION: entry(
    'This version of Rockpool cannot read this backup.',
    'Use the version of Rockpool that wrote it, or a newer one.',
  ),
  BACKUP_TARGET_NOT_EMPTY: entry(
    'A directory to restore into is not empty.',
    'Name empty directories.',
  ),
  RECOVER_NO_VOTE: entry(
    'The node of this data directory is no member of some group, so its data may be incomplete.',
    'Recover another node, or restore a backup.',
  ),
  RECOVER_OTHER_NEWER: entry(
    'Another of the directories has newer data for some groups.',
    'Recover that directory instead. To give up its newer data, leave that directory out of the command.',
  ),
  RECOVER_OTHER_CLUSTER: entry(
    'The directories belong to different clusters.',
    'Name directories of one cluster.',
  ),
  PEER_LISTEN_FAILED: entry(
    'The peer port cannot be opened.',
    'Free the port, or change ROCKPOOL_PEER_ADDRESS or ROCKPOOL_PEER_PORT.',
  ),
  PEER_UNKNOWN_KEY: entry(
    'No node of this cluster has this certificate.',
    'An unknown program or a node of another cluster uses the address in the log.',
  ),
  PEER_INCARNATION: entry(
    'A peer has seen this node with another store, or with newer data than it has now.',
    'Start the node with its newest data, never with a copy or an old backup of its directory.',
  ),
  PEER_WRONG_CLUSTER: entry(
    'A connected node belongs to another cluster.',
    'Two clusters are connected: check ROCKPOOL_PEERS and the addresses.',
  ),
  PEER_FRAME_REFUSED: entry(
    'A message between two nodes cannot be decoded.',
    'Run the same version of Rockpool on all nodes.',
  ),
} as const;

export type NodeErrorCode = keyof typeof NODE_ERRORS;

export class NodeError extends Error {
  readonly code: NodeErrorCode;
  /** Details of this case, such as a path or an id. */
  readonly detail: string;
  constructor(code: NodeErrorCode, detail: string, options?: ErrorOptions) {
    const { message, remedy } = NODE_ERRORS[code];
    super(`${code}: ${[message, ended(detail), remedy].filter(Boolean).join(' ')}`, options);
    this.name = 'NodeError';
    this.code = code;
    this.detail = detail;
  }
}

/** A failure of a node's database. */
export function storeFailure(
  code: Extract<NodeErrorCode, `STORE_${string}`>,
  detail: string,
  options?: ErrorOptions,
): NodeError {
  if (code === 'STORE_DAMAGED') return new StoreDamagedError(detail, options);
  return new NodeError(code, detail, options);
}

/** A stored value has a wrong checksum and is not served. */
export class StoreDamagedError extends NodeError {
  constructor(detail: string, options?: ErrorOptions) {
    super('STORE_DAMAGED', detail, options);
    this.name = 'StoreDamagedError';
  }
}

/** The detail may be a path or an id; end it with a full stop, because the remedy follows as a sentence. */
function ended(detail: string): string {
  return detail === '' || /[.!?]$/.test(detail) ? detail : `${detail}.`;
}
