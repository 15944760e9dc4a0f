// Defines the protocol between operators' commands and a running node, over the node's Unix socket: one line of JSON in
// each direction.

import type { ClusterStatus } from '@rockpool/cluster';
import type { Overview } from '@rockpool/protocol';
import type { BackupState } from '../backup/daily-backups.ts';
import type { GraceStatus } from '../directory/grace-queries.ts';
import type { LostStatus } from '../health/lost-changes.ts';
import type { ServiceHealth } from '../observability/service-health.ts';
import type { StunStatus } from '../observability/stun-status.ts';

export const CONTROL_LINE_BYTES_MAX = 64 * 1024;
const OPERATOR_CHARS_MAX = 64;
export const CONTROL_SOCKET = 'control.sock';

export type AccountChange = 'suspend' | 'resume' | 'promote' | 'demote' | 'delete';

export type ControlRequest =
  | { readonly op: 'status' | 'facts' | 'peers' | 'invite-first-admin' }
  /** `encrypted` is `yes` if the caller will encrypt the backup. Only then does the backup contain the push keys. */
  | { readonly op: 'backup'; readonly encrypted: string }
  | { readonly op: 'end-grace' | 'branches' }
  | { readonly op: 'dismiss-lost' }
  | { readonly op: 'begin-grace'; readonly lengthMs: string }
  | { readonly op: 'finish-upgrade' }
  | { readonly op: 'accounts' | 'account-settings' }
  /** `account` is the account's short id. */
  | { readonly op: AccountChange; readonly account: string }
  /** An empty string leaves that setting unchanged. */
  | {
      readonly op: 'set-account-settings';
      readonly register: string;
      readonly devices: string;
      readonly pools: string;
    }
  /** Chooses among a chain's conflicting histories. `tip` is a prefix of the hash of the chosen one's newest entry. */
  | { readonly op: 'take-branch'; readonly tip: string }
  /** `address` is where the new machine reaches this node. An empty string selects the address that the node's peers use. */
  | { readonly op: 'token'; readonly address: string }
  | { readonly op: 'renew-key' }
  | { readonly op: 'renew-push-keys' }
  | { readonly op: 'test-alert' }
  | { readonly op: 'set-operator'; readonly contact: string; readonly notice: string }
  /**
   * `environment` has variables that replace the node's own, encoded like the query of a URL. With an empty string the
   * node keeps its variables.
   */
  | { readonly op: 'reload'; readonly environment: string }
  /** Nodes are given by name or id. */
  | { readonly op: 'remove'; readonly node: string }
  | { readonly op: 'replace'; readonly former: string; readonly node: string };

/** These requests change nothing, so they are not written to the audit log. */
const READ_ONLY_OPS: ReadonlySet<ControlRequest['op']> = new Set([
  'status',
  'facts',
  'peers',
  'branches',
  'accounts',
  'account-settings',
]);

export function isMutatingRequest({ op }: ControlRequest): boolean {
  return !READ_ONLY_OPS.has(op);
}

/** Lists the fields of each request. All values are strings. */
const FIELDS = {
  status: [],
  facts: [],
  peers: [],
  'invite-first-admin': [],
  backup: ['encrypted'],
  'begin-grace': ['lengthMs'],
  'end-grace': [],
  'dismiss-lost': [],
  branches: [],
  'finish-upgrade': [],
  accounts: [],
  'account-settings': [],
  suspend: ['account'],
  resume: ['account'],
  promote: ['account'],
  demote: ['account'],
  delete: ['account'],
  'set-operator': ['contact', 'notice'],
  'test-alert': [],
  'set-account-settings': ['register', 'devices', 'pools'],
  'take-branch': ['tip'],
  token: ['address'],
  'renew-key': [],
  'renew-push-keys': [],
  reload: ['environment'],
  remove: ['node'],
  replace: ['former', 'node'],
} as const satisfies Readonly<Record<ControlRequest['op'], readonly string[]>>;

export interface NodeStatus {
  /** The version of Rockpool that the node runs. */
  readonly version?: string;
  readonly ready: boolean;
  readonly pid: number;
  /** The value is true until the cluster has an administrator. */
  readonly unclaimed: boolean;
  readonly sockets: { readonly anonymous: number; readonly device: number };
  /** The field is absent if this node runs no STUN server. */
  readonly stun?: StunStatus;
  readonly cluster: ClusterStatus;
  /** Is present after a restore or recovery, while lost chain entries are being collected or have conflicts left. */
  readonly grace?: GraceStatus;
  /** Is present if devices have reported changes that the cluster lacks. A grace period or a restart clears it. */
  readonly lost?: LostStatus;
  /** The field is absent if this node makes no daily backups. */
  readonly backup?: BackupState;
  /** The public key that encrypts backups; absent if backups are not encrypted. */
  readonly backupKey?: string;
  /** The backup key is not in this node's settings, but came from another node. */
  readonly isBackupKeyLearned?: boolean;
  /** The STUN servers for clients, as stun:HOST:PORT. */
  readonly stunUrls?: readonly string[];
  readonly services?: readonly ServiceHealth[];
}

/** Describes a connected node. `figures` is absent if that node did not report in time. */
export interface PeerFigures {
  readonly name: string;
  readonly figures?: NonNullable<Overview['nodes'][number]['figures']>;
}

/** `rockpool doctor` asks a node for these facts. */
export interface NodeFacts {
  readonly status: NodeStatus;
  readonly publicOrigin: string;
  /** The host name that new passkeys are bound to. */
  readonly rpId: string;
  /** The host names that the administrators' passkeys are bound to. */
  readonly passkeyHosts: readonly string[];
  /** A digest of the secret of this node's relay; absent if the node has no relay. */
  readonly relayDigest?: string;
  readonly disk: {
    readonly freeBytes: number;
    readonly freeBytesMin: number;
    /** This much space must be free before changes are accepted again. */
    readonly freeBytesToResume?: number;
  };
  /** The field is absent if the system does not limit connections. */
  readonly connectionsMax?: number;
}

/**
 * A chain for which devices returned conflicting histories (branches) after a restore. It accepts no new entries until
 * the operator chooses one.
 */
export interface UndecidedChain {
  readonly chain: 'user' | 'pool';
  readonly id: string;
  /** The id by which `rockpool accounts` lists the account. */
  readonly account?: string;
  readonly branches: readonly {
    /** The hash of the branch's newest entry. */
    readonly tip: string;
    readonly links: number;
    readonly newestMs: number;
    /** The id of the device or passkey that signed the branch's newest entry. */
    readonly signer: string;
  }[];
}

export interface BranchesAnswer {
  readonly undecided: readonly UndecidedChain[];
  /** The number of further undecided chains that are not listed. */
  readonly more: number;
  /** Counts the chain entries of rejected histories, which stay stored although they are not part of their chains. */
  readonly overruled: { readonly links: number; readonly chains: number };
}

export interface GraceEndAnswer {
  /** The value is false if there was no grace period to end. */
  readonly ended?: boolean;
}

/** One account. `rockpool accounts --json` prints these objects. */
export interface AccountLine {
  /** The account's id has 16 hex digits, and the account's owner sees the same id. */
  readonly id: string;
  /** The number of devices that are signed in. */
  readonly devices: number;
  readonly pools: number;
  readonly createdMs: number;
  /** The day (UTC) on which a device of the account was last connected, or changed the account. */
  readonly lastUse: string;
  readonly state: 'active' | 'suspended' | 'closed';
  readonly admin: boolean;
}

/** This object is the last line of a list of accounts. A list without this line is incomplete. */
export interface AccountsEnd {
  readonly accounts: number;
}

export interface InviteAnswer {
  /** The link is a secret that is shown to the operator and stored nowhere. */
  readonly link: string;
  readonly expiresAtMs: number;
}

export interface TokenAnswer {
  /** The token is a secret that is shown to the operator and stored nowhere. */
  readonly token: string;
  readonly address: string;
  readonly expiresAtMs: number;
}

export interface RenewalAnswer {
  readonly name: string;
  /** The names of the nodes that were not connected during the renewal. */
  readonly away: readonly string[];
}

/** The node whose removal is committed. */
export interface DepartureAnswer {
  readonly id: string;
  readonly name: string;
}

export type ControlAnswer =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly code: string; readonly detail: string };

/**
 * An answer line followed by data. The data has no length prefix, so the receiver must tell from the content whether
 * the data is complete.
 */
export interface ControlStream {
  readonly answer: ControlAnswer;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** Returns undefined if the line is not a valid request. Never throws. */
export function readControlRequest(line: string): ControlRequest | undefined {
  const value = parseObject(line);
  const op = value?.['op'];
  if (value === undefined || typeof op !== 'string' || !isOperation(op)) return undefined;
  const fields = FIELDS[op];
  if (Object.keys(value).length !== fields.length + 1) return undefined;
  const isWhole = fields.every((field) => typeof value[field] === 'string');
  return isWhole ? (value as unknown as ControlRequest) : undefined;
}

/** Encodes the operator's name, which follows the request as a second line. The node does not verify the name. */
export function writeOperator(name: string): string {
  return `${JSON.stringify({ by: name })}\n`;
}

/** Returns the name of the user who ran the command. Never throws. */
export function readOperator(line: string): string {
  const by = parseObject(line)?.['by'];
  return typeof by === 'string' ? by.slice(0, OPERATOR_CHARS_MAX) : 'unknown';
}

function isOperation(op: string): op is ControlRequest['op'] {
  return Object.hasOwn(FIELDS, op);
}

/** Returns undefined if the line is not a valid answer. Never throws. */
export function readControlAnswer(line: string): ControlAnswer | undefined {
  const value = parseObject(line);
  if (value?.['ok'] === true) return { ok: true, value: value['value'] };
  const { code, detail } = value ?? {};
  if (value?.['ok'] !== false || typeof code !== 'string' || typeof detail !== 'string') {
    return undefined;
  }
  return { ok: false, code, detail };
}

function parseObject(line: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(line);
    const object = typeof value === 'object' && value !== null && !Array.isArray(value);
    return object ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}
