// The protocol between operators' commands and a running node, over its Unix socket: one line of JSON in each direction.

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
  /** `yes` if the asker encrypts the backup, which then has the keys for pushes. */
  | { readonly op: 'backup'; readonly encrypted: string }
  | { readonly op: 'end-grace' | 'branches' }
  | { readonly op: 'dismiss-lost' }
  | { readonly op: 'begin-grace'; readonly lengthMs: string }
  | { readonly op: 'finish-upgrade' }
  | { readonly op: 'accounts' | 'account-settings' }
  /** The account's id. */
  | { readonly op: AccountChange; readonly account: string }
  /** An empty text changes nothing. */
  | {
      readonly op: 'set-account-settings';
      readonly register: string;
      readonly devices: string;
      readonly pools: string;
    }
  /** The beginning of the hash of the newest link of a branch. */
  | { readonly op: 'take-branch'; readonly tip: string }
  /** The address at which the new machine reaches this node; empty: the one that its peers use. */
  | { readonly op: 'token'; readonly address: string }
  | { readonly op: 'renew-key' }
  | { readonly op: 'renew-push-keys' }
  | { readonly op: 'test-alert' }
  | { readonly op: 'set-operator'; readonly contact: string; readonly notice: string }
  /** Variables that replace the node's own, encoded like the query of a URL; empty: it keeps them. */
  | { readonly op: 'reload'; readonly environment: string }
  /** Nodes by name or id. */
  | { readonly op: 'remove'; readonly node: string }
  | { readonly op: 'replace'; readonly former: string; readonly node: string };

/** Requests that change nothing, and are not in the audit log. */
const READS: ReadonlySet<ControlRequest['op']> = new Set([
  'status',
  'facts',
  'peers',
  'branches',
  'accounts',
  'account-settings',
]);

export function isAct({ op }: ControlRequest): boolean {
  return !READS.has(op);
}

/** The fields of each request. All values are strings. */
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
  /** Version of Rockpool. */
  readonly version?: string;
  readonly ready: boolean;
  readonly pid: number;
  /** True until there is an administrator. */
  readonly unclaimed: boolean;
  readonly sockets: { readonly anonymous: number; readonly device: number };
  /** Missing if this node runs no STUN server. */
  readonly stun?: StunStatus;
  readonly cluster: ClusterStatus;
  /** Only after a restore or recovery, until the grace period is over and all branches are chosen. */
  readonly grace?: GraceStatus;
  /** Only if devices have shown changes that the cluster has lost, since the last grace period or start. */
  readonly lost?: LostStatus;
  /** Missing if this node makes no daily backups. */
  readonly backup?: BackupState;
  /** The public key that encrypts backups; missing if they are not encrypted. */
  readonly backupKey?: string;
  /** The key is not in this node's settings: it took it from another node. */
  readonly isBackupKeyLearned?: boolean;
  /** stun:HOST:PORT, as clients are told. */
  readonly stunUrls?: readonly string[];
  readonly services?: readonly ServiceHealth[];
}

/** A connected node that can report on itself. `figures` is missing if it did not in time. */
export interface PeerFigures {
  readonly name: string;
  readonly figures?: NonNullable<Overview['nodes'][number]['figures']>;
}

/** What `rockpool doctor` asks a node for. */
export interface NodeFacts {
  readonly status: NodeStatus;
  readonly publicOrigin: string;
  /** The name that new passkeys are bound to. */
  readonly rpId: string;
  /** The names that the passkeys of administrators are bound to. */
  readonly passkeyHosts: readonly string[];
  /** Of the secret of this node's relay; missing without one. */
  readonly relayDigest?: string;
  readonly disk: {
    readonly freeBytes: number;
    readonly freeBytesMin: number;
    /** What must be free before changes are accepted again. */
    readonly freeBytesToResume?: number;
  };
  /** Missing if the system has no limit. */
  readonly connectionsMax?: number;
}

/** A chain that accepts links again once the operator has chosen one of its branches. */
export interface UndecidedChain {
  readonly chain: 'user' | 'pool';
  readonly id: string;
  /** The id by which `rockpool accounts` lists the account. */
  readonly account?: string;
  readonly branches: readonly {
    /** Hash of the newest link. */
    readonly tip: string;
    readonly links: number;
    readonly newestMs: number;
    /** Id of the device or passkey that signed the newest link. */
    readonly signer: string;
  }[];
}

export interface BranchesAnswer {
  readonly undecided: readonly UndecidedChain[];
  /** Number of further chains that are not listed. */
  readonly more: number;
  /** Links of branches that were not chosen. They are kept as evidence. */
  readonly overruled: { readonly links: number; readonly chains: number };
}

export interface GraceEndAnswer {
  /** False if there was no grace period. */
  readonly ended?: boolean;
}

/** One account. `rockpool accounts --json` prints these objects. */
export interface AccountLine {
  /** 16 hex digits, which its owner sees too. */
  readonly id: string;
  /** Devices that are signed in. */
  readonly devices: number;
  readonly pools: number;
  readonly createdMs: number;
  /** The day (UTC) on which a device of the account was last connected, or changed the account. */
  readonly lastUse: string;
  readonly state: 'active' | 'suspended' | 'closed';
  readonly admin: boolean;
}

/** The last line after those of the accounts. Without it the list is incomplete. */
export interface AccountsEnd {
  readonly accounts: number;
}

export interface InviteAnswer {
  /** A secret: shown to the operator, stored nowhere. */
  readonly link: string;
  readonly expiresAtMs: number;
}

export interface TokenAnswer {
  /** A secret: shown to the operator, stored nowhere. */
  readonly token: string;
  readonly address: string;
  readonly expiresAtMs: number;
}

export interface RenewalAnswer {
  readonly name: string;
  /** Names of the nodes that were not connected. */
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

/** An answer line followed by data. The data has no length: the receiver must detect by its content whether it is complete. */
export interface ControlStream {
  readonly answer: ControlAnswer;
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** Undefined if the line is not a valid request. Never throws. */
export function readControlRequest(line: string): ControlRequest | undefined {
  const value = parseObject(line);
  const op = value?.['op'];
  if (value === undefined || typeof op !== 'string' || !isOperation(op)) return undefined;
  const fields = FIELDS[op];
  if (Object.keys(value).length !== fields.length + 1) return undefined;
  const isWhole = fields.every((field) => typeof value[field] === 'string');
  return isWhole ? (value as unknown as ControlRequest) : undefined;
}

/** Sent as a second line. It is as true as the user of the command is honest. */
export function writeOperator(name: string): string {
  return `${JSON.stringify({ by: name })}\n`;
}

/** The name of the user who ran the command. Never throws. */
export function readOperator(line: string): string {
  const by = parseObject(line)?.['by'];
  return typeof by === 'string' ? by.slice(0, OPERATOR_CHARS_MAX) : 'unknown';
}

function isOperation(op: string): op is ControlRequest['op'] {
  return Object.hasOwn(FIELDS, op);
}

/** Undefined if the line is not a valid answer. Never throws. */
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
