// Defines the requests that administrators send to a node, and the answers.

import {
  array,
  lines,
  map,
  oneOf,
  type SchemaType,
  text,
  uint,
  union,
} from '../encoding/schema.ts';
import {
  ADMIN_ACCOUNTS_PER_PAGE_MAX,
  ADMIN_FINDING_BYTES_MAX,
  ADMIN_FINDINGS_MAX,
  OPERATOR_CONTACT_BYTES_MAX,
  PRIVACY_NOTICE_BYTES_MAX,
  USER_DEVICES_MAX,
  USER_POOLS_MAX,
} from '../limits.ts';

const bit = oneOf(0, 1);
/** An account is named by the 16 hex digits that accountId() returns. */
const account = text(16);
const settings = {
  register: oneOf('admin', 'invited', 'everybody'),
  devices: uint(USER_DEVICES_MAX),
  pools: uint(USER_POOLS_MAX),
};

/** The operator's contact and privacy notice are public. An empty text means that the field is not set. */
export const operatorFields = {
  contact: text(OPERATOR_CONTACT_BYTES_MAX),
  notice: lines(PRIVACY_NOTICE_BYTES_MAX),
};

/**
 * Says why the relay did not help two devices connect: there is no relay (`none`), the device got no address from it
 * (`unreached`), or both got an address but no data passed (`closed`).
 */
export const relayFaultSchema = oneOf('none', 'unreached', 'closed');
export type RelayFault = SchemaType<typeof relayFaultSchema>;

export const adminRequestSchema = union('op', {
  overview: map({ op: oneOf('overview') }),
  /** Lists the accounts whose id begins with `prefix`, from the id `from` on. */
  accounts: map({ op: oneOf('accounts'), prefix: account }, { from: account }),
  suspend: map({ op: oneOf('suspend'), account }),
  resume: map({ op: oneOf('resume'), account }),
  /** Changes only the settings that the request contains. */
  settings: map({ op: oneOf('settings') }, settings),
  delete: map({ op: oneOf('delete'), account }),
  promote: map({ op: oneOf('promote'), account }),
  /** Creates a link for one new account, and invalidates the previous link. */
  invite: map({ op: oneOf('invite') }),
  operator: map({ op: oneOf('operator'), ...operatorFields }),
});
export type AdminRequest = SchemaType<typeof adminRequestSchema>;

const words = text(ADMIN_FINDING_BYTES_MAX);
/** The tone `fair` means that something could be safer, or is not known. Findings name no secret, account or pool. */
export const findingsSchema = array(
  map({ tone: oneOf('fair', 'bad'), words, remedy: words }),
  ADMIN_FINDINGS_MAX,
);

const backupKey = text(90);

/**
 * Each node reports these figures about itself. `backupMs` is the time of the node's newest backup, 0 if it has none
 * yet, and absent if it makes no backups.
 */
export const nodeFiguresSchema = map(
  { version: text(64), sockets: uint() },
  {
    backupMs: uint(),
    /**
     * `backupKey` is the public key from the node's own settings. Without that setting, `learnedBackupKey` is the key
     * that the node got from another node.
     */
    backupKey,
    learnedBackupKey: backupKey,
    /** The digest is equal on nodes whose relays have the same secret. */
    relayDigest: text(8),
  },
);

const nodeSchema = map(
  {
    name: text(16),
    /** A `silent` node is connected, but has not sent its figures in time. */
    state: oneOf('ready', 'waiting', 'away', 'silent'),
    /** The number of Raft groups that the node leads. */
    leads: uint(),
  },
  /**
   * `lag` is the number of committed Raft entries that the node has not applied. `machine` says where the node runs, if
   * that was configured or the cluster has several machines.
   */
  { figures: nodeFiguresSchema, lag: uint(), machine: text(255) },
);

export const overviewSchema = map(
  {
    time: uint(),
    level: uint(),
    groups: uint(),
    nodes: array(nodeSchema, 32),
    /** The most urgent finding comes first. */
    findings: findingsSchema,
    settings: map(settings),
  },
  {
    /** `unsure` says that not everything is known to work, even if no finding is bad. */
    unsure: oneOf(1),
    /** `unconnected` says that one of the findings is about people who fail to connect. */
    unconnected: oneOf(1),
    operator: map(operatorFields),
  },
);
export type Overview = SchemaType<typeof overviewSchema>;

const accountSchema = map({
  id: account,
  devices: uint(),
  pools: uint(),
  createdMs: uint(),
  /** The day of the last use, such as 2026-12-24. */
  lastUse: text(10),
  state: oneOf('active', 'suspended', 'closed'),
  admin: bit,
});

/** `next` is the first account id of the next page. */
export const accountPageSchema = map(
  { accounts: array(accountSchema, ADMIN_ACCOUNTS_PER_PAGE_MAX) },
  { next: account },
);
export type AccountPage = SchemaType<typeof accountPageSchema>;
