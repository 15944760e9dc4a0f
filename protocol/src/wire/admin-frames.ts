// What administrators ask a node, and what they are told.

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
/** As accountId() makes it. */
const account = text(16);
const settings = {
  register: oneOf('admin', 'invited', 'everybody'),
  devices: uint(USER_DEVICES_MAX),
  pools: uint(USER_POOLS_MAX),
};

/** What everybody may read about whoever runs the servers. An empty text stands for none. */
export const operatorFields = {
  contact: text(OPERATOR_CONTACT_BYTES_MAX),
  notice: lines(PRIVACY_NOTICE_BYTES_MAX),
};

/** Why no relay has helped two devices: there is none, the device got no address from it, or both got one and nothing passed. */
export const relayFaultSchema = oneOf('none', 'unreached', 'closed');
export type RelayFault = SchemaType<typeof relayFaultSchema>;

export const adminRequestSchema = union('op', {
  overview: map({ op: oneOf('overview') }),
  /** The accounts whose id begins with `prefix`, from the id `from` on. */
  accounts: map({ op: oneOf('accounts'), prefix: account }, { from: account }),
  suspend: map({ op: oneOf('suspend'), account }),
  resume: map({ op: oneOf('resume'), account }),
  /** Changes the settings that it names. */
  settings: map({ op: oneOf('settings') }, settings),
  delete: map({ op: oneOf('delete'), account }),
  promote: map({ op: oneOf('promote'), account }),
  /** Makes a link for one new account, and voids the one before. */
  invite: map({ op: oneOf('invite') }),
  operator: map({ op: oneOf('operator'), ...operatorFields }),
});
export type AdminRequest = SchemaType<typeof adminRequestSchema>;

const words = text(ADMIN_FINDING_BYTES_MAX);
/** fair: it could be safer, or is not known. They name no secret, account or pool. */
export const findingsSchema = array(
  map({ tone: oneOf('fair', 'bad'), words, remedy: words }),
  ADMIN_FINDINGS_MAX,
);

const backupKey = text(90);

/** What only a node itself knows. `backupMs`: time of its newest backup, 0 if none; missing if it makes none. */
export const nodeFiguresSchema = map(
  { version: text(64), sockets: uint() },
  {
    backupMs: uint(),
    /** The public key of its settings, or else the one that it took from another node. */
    backupKey,
    learnedBackupKey: backupKey,
    /** Equal on nodes whose relays have the same secret. */
    relayDigest: text(8),
  },
);

const nodeSchema = map(
  {
    name: text(16),
    /** silent: connected, but it sent no figures in time. */
    state: oneOf('ready', 'waiting', 'away', 'silent'),
    /** Groups that it leads. */
    leads: uint(),
  },
  /** `lag`: committed entries that it has not applied. `machine`: where it runs, if it was told or there are several. */
  { figures: nodeFiguresSchema, lag: uint(), machine: text(255) },
);

export const overviewSchema = map(
  {
    time: uint(),
    level: uint(),
    groups: uint(),
    nodes: array(nodeSchema, 32),
    /** The most urgent one first. */
    findings: findingsSchema,
    settings: map(settings),
  },
  {
    /** Not everything is known to work, even if no finding is bad. */
    unsure: oneOf(1),
    /** A finding says that people fail to connect. */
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
  /** A day: 2026-12-24. */
  lastUse: text(10),
  state: oneOf('active', 'suspended', 'closed'),
  admin: bit,
});

/** `next`: the first id of the next page. */
export const accountPageSchema = map(
  { accounts: array(accountSchema, ADMIN_ACCOUNTS_PER_PAGE_MAX) },
  { next: account },
);
export type AccountPage = SchemaType<typeof accountPageSchema>;
