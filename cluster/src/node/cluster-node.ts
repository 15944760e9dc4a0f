// The Cluster interface of a node in this thread: reads from the node's own applied state, writes through the
// group's leader, and messages between the applications of two nodes.

import { startBackup } from '../backup/write-backup.ts';
import { ConcurrencyLimit } from '../concurrency-limit.ts';
import { EMPTY_CONFIGURATION } from '../core/configuration.ts';
import type { Clock } from '../driver/clock.ts';
import type { Driver } from '../driver/driver.ts';
import type { Places } from '../driver/places.ts';
import { failure } from '../driver/submissions.ts';
import { BODY_BYTES_MAX } from '../format/command.ts';
import type { StoreIdentity } from '../format/identity.ts';
import { FRAME_KIND } from '../format/peer-frame.ts';
import { APPLICATION_BYTES_MAX } from '../format/peer-payload.ts';
import { rowHeadBytes, rowKey, slotOfRowKey } from '../format/store-key.ts';
import type { Transport } from '../machine.ts';
import { majorityHasSpace } from '../meta/full-disks.ts';
import type { MetaState } from '../meta/meta-state.ts';
import {
  type BackupRow,
  type Bytes,
  type Cluster,
  type ClusterEvent,
  type ClusterStatus,
  type GroupScanOptions,
  META,
  type NodeIdentity,
  type NodeInfo,
  type NodeMessages,
  type PeerState,
  type Place,
  type Row,
  type ScanOptions,
  type Slot,
  type SlotRow,
  type Submitted,
} from '../ports.ts';
import { type LogStore, rowRange } from '../store/log-store.ts';
import { Members } from './cluster-members.ts';
import type { KeyRenewal } from './key-renewal.ts';
import { Listeners } from './listeners.ts';
import { Readiness } from './readiness.ts';
import type { VersionRise } from './version-rise.ts';

/**
 * Enough reads of the application to keep the disk busy. More would delay the writes of the log in the thread
 * pool, and all their results would be handled in one long turn of the event loop.
 */
const READS_AT_ONCE_MAX = 64;

const TIMEOUT_MS = 5_000;

export interface ClusterNodeDeps {
  readonly identity: StoreIdentity;
  readonly meta: MetaState;
  readonly store: LogStore;
  readonly driver: Driver;
  readonly transport: Pick<Transport, 'isConnected' | 'refusals' | 'errorWith' | 'send'>;
  readonly groups: readonly number[];
  /** Commit index of each group in the store when the node started. */
  readonly commitAtStart: ReadonlyMap<number, number>;
  readonly listenAddress: string;
  readonly places: Pick<Places, 'toldBy'>;
  readonly bootOf: (nodeId: string) => number;
  readonly isBehind: (nodeId: string) => boolean;
  readonly listeners: NodeListeners;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
  readonly versionRise: Pick<VersionRise, 'status' | 'clusterVersionOf' | 'raise'>;
  readonly keys: Pick<KeyRenewal, 'renew'>;
  readonly issueJoinSecret: () => Uint8Array;
  readonly isStopped: () => boolean;
  readonly stop: () => Promise<void>;
}

export class NodeListeners {
  readonly event = new Listeners<[ClusterEvent]>();
  readonly leadership = new Listeners<[group: number, leader: boolean]>();
  readonly replaced = new Listeners<[group: number]>();
  readonly message = new Listeners<[nodeId: string, message: Bytes]>();
  readonly peer = new Listeners<[nodeId: string]>();
  /** Nodes were added or removed, or changed their address, key or place. */
  readonly nodes = new Listeners<[]>();
  readonly clusterVersion = new Listeners<[level: number]>();
}

export class ClusterNode implements Cluster {
  readonly nodes: NodeMessages;
  readonly members: Members;
  readonly identity: NodeIdentity;
  readonly #deps: ClusterNodeDeps;
  readonly #reads = new ConcurrencyLimit(READS_AT_ONCE_MAX);
  readonly #readiness: Readiness;

  constructor(deps: ClusterNodeDeps) {
    this.#deps = deps;
    const { transport, listeners, meta, driver, clock } = deps;
    const { clusterId, realm, nodeId, incarnation, bootNumber } = deps.identity;
    const name = meta.node(nodeId)?.name ?? '';
    this.identity = { clusterId, realm, nodeId, name, incarnation, bootNumber };
    this.members = new Members({ ...deps, after: clock.after, changed: listeners.nodes });
    this.#readiness = new Readiness({
      ...deps,
      member: (group) => driver.member(group),
      monotonicMs: () => clock.monotonicMs(),
    });
    this.nodes = {
      peers: () => this.#peers(),
      onMembersChange: (listener) => listeners.nodes.add(listener),
      send: (nodeId, message) => {
        if (message.length > APPLICATION_BYTES_MAX)
          throw new RangeError('the message to another node is too large');
        return transport.send(nodeId, FRAME_KIND.application, message);
      },
      onMessage: (listener) => listeners.message.add(listener),
      onPeerChange: (listener) =>
        listeners.peer.add((nodeId) => {
          const state = this.#peerState(nodeId);
          if (state !== undefined) listener(state);
        }),
    };
  }

  get groups(): readonly number[] {
    return this.#deps.groups;
  }

  async submit(slot: Slot, command: Bytes, options?: { timeoutMs?: number }): Promise<Submitted> {
    const group = this.groupOf(slot);
    if (command.length > BODY_BYTES_MAX) throw failure('CLUSTER_TOO_LARGE');
    if (!this.#hasSpace(group)) throw failure('CLUSTER_READ_ONLY');
    const timeoutMs = options?.timeoutMs ?? TIMEOUT_MS;
    return await this.#deps.driver.submissions.submit(group, slot, command, timeoutMs);
  }

  async barrier(slot: Slot, options?: { timeoutMs?: number }): Promise<void> {
    const timeoutMs = options?.timeoutMs ?? TIMEOUT_MS;
    await this.#deps.driver.reads.current(this.groupOf(slot), timeoutMs);
  }

  async get(slot: Slot, key: Bytes): Promise<Bytes | undefined> {
    const storedKey = rowKey(this.groupOf(slot), slot, key);
    const [value] = await this.#reads.run(() => this.#store().getMany([storedKey]));
    return value;
  }

  async getOfGroup(group: number, key: Bytes): Promise<Bytes | undefined> {
    const [value] = await this.#store().getMany([rowKey(group, META, key)]);
    return value;
  }

  async scan(slot: Slot, options: ScanOptions): Promise<readonly Row[]> {
    const range = rowRange(this.groupOf(slot), slot, options.prefix, options.after);
    const rows = await this.#reads.run(() => this.#store().scan(range, options.limit));
    return rows.map(([key, value]) => ({ key: key.subarray(rowHeadBytes(slot)), value }));
  }

  async scanGroup(group: number, options: GroupScanOptions): Promise<readonly SlotRow[]> {
    const { prefix, after, limit } = options;
    if (group === 0) {
      const range = rowRange(0, META, prefix, after?.key);
      const rows = await this.#reads.run(() => this.#store().scan(range, limit));
      const head = rowHeadBytes(META);
      return rows.map(([key, value]) => ({ slot: META, key: key.subarray(head), value }));
    }
    const rows = await this.#reads.run(() => this.#store().scanSlots(group, options));
    return rows.map(([key, value]) => {
      return { slot: slotOfRowKey(key), key: key.subarray(rowHeadBytes(0)), value };
    });
  }

  groupOf(slot: Slot): number {
    return this.#deps.meta.groupOf(slot);
  }

  get clusterVersion(): number {
    return this.#deps.meta.clusterVersion;
  }

  onClusterVersion(listener: (clusterVersion: number) => void): void {
    this.#deps.listeners.clusterVersion.add(listener);
  }

  raiseClusterVersion(): Promise<void> {
    return this.#deps.versionRise.raise();
  }

  isLeader(group: number): boolean {
    return this.#deps.driver.member(group)?.raft.role === 'leader';
  }

  onEvent(listener: (event: ClusterEvent) => void): void {
    this.#deps.listeners.event.add(listener);
  }

  onReplaced(listener: (group: number) => void): void {
    this.#deps.listeners.replaced.add(listener);
  }

  onLeadership(listener: (group: number, leader: boolean) => void): void {
    this.#deps.listeners.leadership.add(listener);
  }

  ready(): boolean {
    return !this.#deps.isStopped() && this.#readiness.isReady();
  }

  async backup(metaRow?: BackupRow): Promise<AsyncGenerator<Bytes>> {
    const { identity, driver, groups, clock } = this.#deps;
    const store = this.#store();
    return await startBackup(
      {
        groups,
        realm: identity.realm,
        clusterId: identity.clusterId,
        nowMs: () => Date.now(),
        appliedIndex: (group) => driver.member(group)?.appliedIndex ?? 0,
        current: (group) => driver.reads.current(group, TIMEOUT_MS),
        clock,
        delayCommands: (forMs) => driver.delay.begin(forMs),
        snapshotGroups: (all) => store.snapshotGroups(all),
      },
      metaRow,
    );
  }

  status(): ClusterStatus {
    const { meta, driver, groups, listenAddress, store } = this.#deps;
    const { clusterId, realm, incarnation, bootNumber, nodeId, name } = this.identity;
    return {
      clusterId,
      realm,
      self: this.#info(nodeId) ?? { id: nodeId, name, peerAddress: '', fingerprint: '' },
      listenAddress,
      level: this.#deps.versionRise.status,
      incarnation,
      bootNumber,
      ...driver.health,
      syncs: store.syncs,
      groups: groups.map((group) => {
        const member = driver.member(group);
        const status = member?.raft.status();
        return {
          group,
          role: status?.role ?? 'follower',
          term: status?.term ?? 0,
          ...(status?.leader === undefined ? {} : { leader: status.leader }),
          commitIndex: status?.commit ?? 0,
          appliedIndex: member?.appliedIndex ?? 0,
          isResting: driver.isQuiescent(group),
          members: status?.configuration ?? EMPTY_CONFIGURATION,
          firstIndex: status?.firstIndex ?? 0,
          lastIndex: status?.lastIndex ?? 0,
          followers: (status?.followers ?? []).map(({ node, matchIndex, state, isLive }) => {
            return { node, matchIndex, state, isLive };
          }),
          ...driver.history.of(group),
        };
      }),
      full: meta.full.map(({ name }) => name),
      majorityHasRoom: groups.every((group) => this.#hasSpace(group)),
      peers: this.#peers(),
      refusals: this.#deps.transport.refusals,
    };
  }

  stop(): Promise<void> {
    return this.#deps.stop();
  }

  #hasSpace(group: number): boolean {
    const { full } = this.#deps.meta;
    if (full.length === 0) return true;
    const members = this.#deps.driver.member(group)?.raft.status().configuration;
    return majorityHasSpace(members ?? EMPTY_CONFIGURATION, full);
  }

  #store(): LogStore {
    if (this.#deps.isStopped()) throw failure('CLUSTER_STOPPED');
    return this.#deps.store;
  }

  #peers(): readonly PeerState[] {
    const { nodes } = this.#deps.meta;
    return nodes.flatMap(({ id }) => {
      return id === this.identity.nodeId ? [] : (this.#peerState(id) ?? []);
    });
  }

  #peerState(nodeId: string): PeerState | undefined {
    const { meta, transport, bootOf, isBehind, versionRise } = this.#deps;
    const node = this.#info(nodeId);
    const member = meta.node(nodeId);
    if (node === undefined || member === undefined) return undefined;
    const bootNumber = bootOf(nodeId);
    const error = transport.errorWith(nodeId);
    const clusterVersion = versionRise.clusterVersionOf(nodeId);
    return {
      node,
      connected: transport.isConnected(nodeId),
      ...(error && { trouble: error }),
      isBehind: isBehind(nodeId),
      ...(clusterVersion === undefined ? {} : { level: clusterVersion }),
      ...(bootNumber > 0 && { incarnation: member.incarnation, bootNumber }),
    };
  }

  #info(nodeId: string): (NodeInfo & Place) | undefined {
    const member = this.#deps.meta.node(nodeId);
    if (member === undefined) return undefined;
    const { id, name, peerAddress, fingerprint } = member;
    return { id, name, peerAddress, fingerprint, ...this.#deps.places.toldBy(id) };
  }
}
