// Messages between the node's thread and the application's thread. They are tuples, because copying those
// costs half as much as copying objects.

import type {
  BackupRow,
  Bytes,
  ClusterStatus,
  ClusterView,
  DepartureOptions,
  JoinInvite,
  NewNode,
  NodeIdentity,
  PeerState,
  Row,
  Slot,
  SlotRow,
  SlotTable,
} from '../ports.ts';
import type { PackedRecord } from './packed-records.ts';
import type { ErrorFields, SerializedError } from './serialized-error.ts';

/** Each call is answered once. */
export interface Calls {
  barrier(slot: Slot, timeoutMs: number | undefined): void;
  get(slot: Slot, key: Bytes): Bytes | undefined;
  getOfGroup(group: number, key: Bytes): Bytes | undefined;
  scan(slot: Slot, prefix: Bytes, after: Bytes | undefined, limit: number): readonly Row[];
  scanGroup(
    group: number,
    prefix: Bytes,
    afterSlot: Slot | undefined,
    afterKey: Bytes | undefined,
    limit: number,
  ): readonly SlotRow[];
  status(): ClusterStatus;
  ready(): boolean;
  view(): ClusterView;
  invite(options: { address?: string } | undefined): JoinInvite;
  renewKey(): void;
  add(node: NewNode): void;
  remove(nodeId: string, options: DepartureOptions | undefined): void;
  replace(former: string, node: NewNode, options: DepartureOptions | undefined): void;
  raiseClusterVersion(): void;
  /** Returns the number that identifies the backup. */
  openBackup(metaRow: BackupRow | undefined): number;
  /** undefined at the end of the backup. */
  readBackup(backup: number): Bytes | undefined;
  closeBackup(backup: number): void;
  stop(): void;
}

export type CallName = keyof Calls;

type CallMessage = {
  [Name in CallName]: readonly ['call', id: number, name: Name, args: Parameters<Calls[Name]>];
}[CallName];

/** Call id, slot, timeout; the command. */
export type SubmitRecord = PackedRecord<'submit'>;
/** Call id, index and time of the entry; the reply. */
export type SubmittedRecord = PackedRecord<'submitted'>;
/** Group, slot and index of the entry; the event. */
export type EventRecord = PackedRecord<'event'>;

export type ToNode = CallMessage | SubmitRecord | readonly ['send', nodeId: string, message: Bytes];

/** The values that the application can read synchronously. Later changes are sent as messages. */
export interface NodeFacts {
  readonly identity: NodeIdentity;
  readonly groups: readonly number[];
  readonly slotTable: SlotTable;
  readonly leads: readonly number[];
  readonly level: number;
  readonly peers: readonly PeerState[];
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Messages that a running node sends. */
export type FromCluster =
  | readonly ['answer', id: number, value: unknown]
  | SubmittedRecord
  | readonly ['failed', id: number, error: SerializedError]
  | EventRecord
  | readonly ['replaced', group: number]
  | readonly ['leadership', group: number, leader: boolean]
  | readonly ['level', level: number]
  | readonly ['message', nodeId: string, message: Bytes]
  | readonly ['peer', peer: PeerState, peers: readonly PeerState[]]
  | readonly ['members', peers: readonly PeerState[]];

export type FromNode =
  | FromCluster
  | readonly ['started', facts: NodeFacts]
  | readonly ['notStarted', error: SerializedError]
  | readonly ['fatal', error: SerializedError]
  | readonly ['log', level: LogLevel, fields: object, errors: NamedErrors, message: string];

/** Fields of a log line that are Errors. */
export type NamedErrors = Readonly<Record<string, ErrorFields>>;
