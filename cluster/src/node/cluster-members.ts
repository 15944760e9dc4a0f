// Operator changes to the list of nodes. Each call is a command of the meta group; the groups then change
// their members by themselves (driver/reconciler.ts).

import type { After } from '@rockpool/storage';
import type { Driver } from '../driver/driver.ts';
import { nodesBlockingRemoval } from '../driver/placement.ts';
import { failure } from '../driver/submissions.ts';
import { parseAddress } from '../format/address.ts';
import { CLUSTER } from '../format/command.ts';
import type { StoreIdentity } from '../format/identity.ts';
import { JOIN_SECRET_LIFE_MS } from '../joining/join-secrets.ts';
import { encodeJoinToken } from '../joining/join-token.ts';
import type { Transport } from '../machine.ts';
import type { MetaState } from '../meta/meta-state.ts';
import { encodeNodeCommand, type NodeCommand } from '../meta/node-commands.ts';
import { decodeNodeOutcome, type NodeOutcome } from '../meta/node-list.ts';
import { NodeError, type NodeErrorCode } from '../node-error.ts';
import type {
  ClusterMembers,
  ClusterView,
  DepartureOptions,
  JoinInvite,
  NewNode,
} from '../ports.ts';
import type { KeyRenewal } from './key-renewal.ts';
import type { Listeners } from './listeners.ts';

const COMMAND_MS = 5_000;
const DEPARTURE_MS = 120_000;
const ADDRESS_LENGTH_MAX = 255;

const REFUSALS: Partial<Record<NodeOutcome, NodeErrorCode>> = {
  unknown: 'MEMBER_UNKNOWN',
  nameTaken: 'MEMBER_NAME_TAKEN',
  keyTaken: 'MEMBER_KEY_TAKEN',
  hasLeft: 'MEMBER_HAS_LEFT',
  tooMany: 'MEMBERS_TOO_MANY',
  last: 'MEMBER_LAST',
};

export interface MembersDeps {
  readonly identity: StoreIdentity;
  readonly meta: MetaState;
  readonly driver: Driver;
  readonly changed: Listeners<[]>;
  readonly after: After;
  readonly groups: readonly number[];
  readonly transport: Pick<Transport, 'isConnected'>;
  readonly keys: Pick<KeyRenewal, 'renew'>;
  /** A new secret, with which one node may join. */
  issueJoinSecret(): Uint8Array;
}

export class Members implements ClusterMembers {
  readonly #deps: MembersDeps;

  constructor(deps: MembersDeps) {
    this.#deps = deps;
  }

  view(): ClusterView {
    const { identity, meta } = this.#deps;
    const { clusterId, realm } = identity;
    return { clusterId, realm, nodes: meta.nodes, slotTable: meta.slotTable };
  }

  async add(node: NewNode): Promise<void> {
    await this.#submit({ kind: 'add', node });
  }

  invite(options: { address?: string } = {}): JoinInvite {
    const { identity, meta, issueJoinSecret } = this.#deps;
    const self = meta.node(identity.nodeId);
    if (self === undefined) throw new NodeError('MEMBER_HAS_LEFT', '');
    const address = options.address ?? self.peerAddress;
    if (parseAddress(address) === undefined || address.length > ADDRESS_LENGTH_MAX) {
      throw new NodeError('NODE_OPTIONS_INVALID', `${address} is not host:port.`);
    }
    const { fingerprint } = self;
    const token = encodeJoinToken({ address, fingerprint, secret: issueJoinSecret() });
    return { token, address, expiresAtMs: Date.now() + JOIN_SECRET_LIFE_MS };
  }

  renewKey(): Promise<void> {
    return this.#deps.keys.renew();
  }

  async remove(nodeId: string, options: DepartureOptions = {}): Promise<void> {
    this.#requireMajorityWithout(nodeId, this.#deps.meta.staying);
    await this.#submit({ kind: 'beginDeparture', id: nodeId });
    if (options.until !== 'agreed') await this.#departure(nodeId, options.timeoutMs);
  }

  async replace(former: string, node: NewNode, options: DepartureOptions = {}): Promise<void> {
    this.#requireMajorityWithout(former, [...this.#deps.meta.staying, node.id], node.id);
    await this.#submit({ kind: 'replace', node, former });
    if (options.until !== 'agreed') await this.#departure(former, options.timeoutMs);
  }

  /**
   * Refuses a removal that the groups could never complete, or after which too few voters would be running.
   */
  #requireMajorityWithout(leaving: string, staying: readonly string[], expected?: string): void {
    const { identity, groups, driver, transport } = this.#deps;
    if (leaving === identity.nodeId) throw new NodeError('MEMBER_ITSELF', '');
    const rest = [...new Set(staying)].filter((id) => id !== leaving);
    const isLive = (id: string) => {
      return id === identity.nodeId || id === expected || transport.isConnected(id);
    };
    const target = this.#deps.meta.voterTarget;
    const blocking = groups.flatMap((group) => {
      const configuration = driver.member(group)?.raft.status().configuration;
      if (configuration === undefined) return [];
      return nodesBlockingRemoval({ group, configuration, staying: rest, target, isLive });
    });
    if (blocking.length === 0) return;
    const away = new Set(isLive(leaving) ? blocking : [...blocking, leaving]);
    const names = [...away].map((id) => this.#deps.meta.node(id)?.name ?? id);
    throw new NodeError('MEMBER_NEEDED', `Not connected: ${names.sort().join(', ')}.`);
  }

  async #submit(command: NodeCommand): Promise<void> {
    const body = encodeNodeCommand(command);
    const { reply } = await this.#deps.driver.submissions.submit(0, CLUSTER, body, COMMAND_MS);
    const outcome = decodeNodeOutcome(reply);
    const code = outcome && REFUSALS[outcome];
    const id = 'node' in command ? command.node.id : command.id;
    if (code !== undefined) throw new NodeError(code, `Node ${id}.`);
  }

  /** Resolves when the node has left every group and the list of nodes. */
  #departure(nodeId: string, timeoutMs = DEPARTURE_MS): Promise<void> {
    const { meta, changed, after } = this.#deps;
    return new Promise((resolve, reject) => {
      const cancel = after(timeoutMs, () => {
        changed.remove(check);
        reject(failure('CLUSTER_TIMEOUT'));
      });
      const check = () => {
        if (meta.node(nodeId) !== undefined) return;
        changed.remove(check);
        cancel();
        resolve();
      };
      changed.add(check);
      check();
    });
  }
}
