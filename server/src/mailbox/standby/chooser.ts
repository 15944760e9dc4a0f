// [STBY-1] Implements a node's part in choosing the active mailbox. The node forwards the mailboxes' heartbeats to the
// other nodes, and answers each heartbeat with the current choice, which names the active mailbox.

import { type Cluster, META, parseAddress } from '@rockpool/cluster';
import { decodeKnownFields } from '@rockpool/protocol';
import type { FastifyBaseLogger, FastifyInstance } from 'fastify';
import {
  HEARTBEAT_EVERY_MS,
  HEARTBEAT_PATH,
  type Heartbeat,
  type HeartbeatAnswer,
  heartbeatSchema,
  isMailboxToken,
} from '../../node-messages/mailbox-heartbeat.ts';
import { encodeNodeMessage, type MailboxMessage } from '../../node-messages/node-messages.ts';
import { connectedPeers } from '../../node-states.ts';
import type { ServiceHealth } from '../../observability/service-health.ts';
import { acceptOnlyCbor, sendCbor } from '../../push/cbor-routes.ts';
import { Roster } from './roster.ts';

/**
 * [STBY-8] A node of version 0.5.0 forwards the replication state (`copy` and `holders`) only to nodes that have sent
 * this greeting.
 */
const GREETING = encodeNodeMessage({ v: 1, type: 'mailbox' });

type MailboxState = Pick<MailboxMessage, 'beat' | 'choice' | 'holders'>;

export class MailboxChooser {
  readonly #cluster: Cluster;
  readonly #log: Pick<FastifyBaseLogger, 'info'>;
  readonly #nowMs: () => number;
  readonly #roster = new Roster();
  /**
   * These hosts have been removed from the cluster. The mailbox on such a host runs until it is stopped, and is then
   * not reported as down.
   */
  #removedHosts = new Set<string | undefined>();
  /**
   * This is the last heartbeat that the active mailbox sent directly to this node. It is sent again when another node
   * connects. Heartbeats that came through other nodes are not, because they could circulate for ever.
   */
  #activeBeat: { readonly beat: Heartbeat; readonly heardMs: number } | undefined;

  constructor(
    cluster: Cluster,
    log: Pick<FastifyBaseLogger, 'info'>,
    nowMs = () => performance.now(),
  ) {
    this.#cluster = cluster;
    this.#log = log;
    this.#nowMs = nowMs;
    cluster.nodes.onPeerChange(({ connected }) => {
      if (connected) this.#greet();
    });
    let hosts = this.#hostsOfPeers();
    cluster.nodes.onMembersChange(() => {
      const before = hosts.union(this.#removedHosts);
      hosts = this.#hostsOfPeers();
      this.#removedHosts = before.difference(hosts);
      this.#roster.forgetSilent(nowMs());
    });
  }

  get services(): readonly ServiceHealth[] {
    const all = this.#mailboxes;
    const active = all.find(({ isActive, isRunning }) => isActive && isRunning);
    const hasCopy = all.some((it) => it.isHolder && it.isRunning && !it.isActive);
    const needsCopy = all.length > 1 || this.#cluster.nodes.peers().length > 0;
    const services = all.map(
      ({ address, state, choice, copy, isActive, isRunning, ...it }): ServiceHealth => {
        // A standby is not at fault if the mailbox that it fails to follow is dead or has been replaced.
        const follows = isRunning && active !== undefined && choice?.id === active.id;
        const fault = follows && (state === 'cutOff' || state === 'behind') && { fault: state };
        const copiedPercent = it.isHolder && !copy?.isInDoubt ? 100 : copy?.percent;
        const isCopying = !isActive && isRunning && active?.copy && copiedPercent !== undefined;
        return {
          ...{ kind: isActive ? 'mailbox' : 'standby', url: address },
          ...{ state: isRunning && !fault ? 'up' : 'down', ...fault },
          ...(isCopying && { copiedPercent }),
          ...((isActive ? needsCopy && !hasCopy : it.isStranded) && { isOnlyCopy: true }),
          ...(it.isHeard && it.trouble && { trouble: it.trouble }),
          ...(it.isHeard && it.damaged && { damaged: it.damaged }),
        };
      },
    );
    const waiting = all.find(({ isRunning }) => isRunning);
    if (waiting === undefined || all.some(({ isActive }) => isActive)) return services;
    const url = this.#roster.choice?.address ?? waiting.address;
    return [{ kind: 'mailbox', url, state: 'down', fault: 'vacant' }, ...services];
  }

  get #mailboxes() {
    return this.#roster.mailboxes(this.#nowMs()).filter(({ address, ...it }) => {
      const isRemoved = this.#removedHosts.has(parseAddress(address)?.host);
      return !isRemoved || it.isActive || it.isRunning || it.isStranded;
    });
  }

  readonly receive = (_node: string, message: MailboxState): void => {
    if (message.beat || message.choice) this.#receiveAndDecide(message);
  };

  /** Answers a heartbeat. Resolves with undefined if this node is not ready or cannot reach the Raft leader. */
  async answer(beat: Heartbeat): Promise<HeartbeatAnswer | undefined> {
    this.#receiveAndDecide({ beat });
    if (beat.id === this.#roster.choice?.id) this.#activeBeat = { beat, heardMs: this.#nowMs() };
    this.#broadcast(beat);
    // A node that was cut off or paused believes for a while that it is ready, so a Raft read barrier checks that. The
    // barrier follows the forwarded heartbeat, so its success also shows that the leader has that heartbeat.
    if (beat.copy?.needsLeader) {
      const [{ status }] = await Promise.allSettled([
        this.#cluster.barrier(META, { timeoutMs: HEARTBEAT_EVERY_MS }),
      ]);
      if (status === 'rejected') return undefined;
    }
    if (!(await this.#cluster.ready())) return undefined;
    const { choice } = this.#roster;
    const others = this.#mailboxes
      .map(({ address }) => address)
      .filter((it) => it !== beat.address);
    return { others, ...(choice && { choice }) };
  }

  readonly routes = async (
    app: FastifyInstance,
    { secret }: { readonly secret: string | undefined },
  ) => {
    acceptOnlyCbor(app);
    app.post<{ Body?: Buffer }>(HEARTBEAT_PATH, async ({ headers, body }, reply) => {
      if (!isMailboxToken(headers.authorization, secret)) return reply.code(403).send();
      const beat = decodeKnownFields(body ?? Buffer.of(), heartbeatSchema, Infinity);
      if (!beat.ok) return reply.code(422).send();
      const answer = await this.answer(beat.value);
      return answer ? sendCbor(reply, answer) : reply.code(503).send();
    });
  };

  /** This node's machine is counted twice if a peer shares it. At worst that delays a failover. */
  get #machines(): number {
    return 1 + this.#hostsOfPeers().size;
  }

  #hostsOfPeers() {
    const peers = this.#cluster.nodes.peers();
    return new Set(peers.map(({ node }) => parseAddress(node.peerAddress)?.host));
  }

  #receiveAndDecide({ beat, choice, holders }: MailboxState): void {
    this.#roster.learn(choice, holders);
    if (beat) this.#roster.hear(beat, this.#nowMs());
    const isLeader = this.#cluster.isLeader(this.#cluster.groupOf(META));
    const chosen = this.#roster.decide(isLeader, this.#machines, this.#nowMs());
    if (chosen === undefined) return;
    this.#log.info({ address: chosen.address }, 'a mailbox is chosen to be the active one');
    this.#broadcast();
  }

  /**
   * A node that reconnects must learn which mailbox is active before it is ready, or it would confirm its own mailbox's
   * outdated belief. It must also learn which standbys are in sync. Otherwise, if the active mailbox died just then,
   * the node would wait a minute before the failover.
   */
  #greet(): void {
    for (const { id } of connectedPeers(this.#cluster)) this.#cluster.nodes.send(id, GREETING);
    if (this.#roster.choice === undefined) return;
    const { beat, heardMs = -Infinity } = this.#activeBeat ?? {};
    this.#broadcast(this.#nowMs() - heardMs <= 2 * HEARTBEAT_EVERY_MS ? beat : undefined);
  }

  #broadcast(beat?: Heartbeat): void {
    const { choice, holders } = this.#roster;
    const told = { ...(beat && { beat }), ...(choice && { choice }), ...(holders && { holders }) };
    const message = encodeNodeMessage({ v: 1, type: 'mailbox', ...told });
    for (const { id } of connectedPeers(this.#cluster)) this.#cluster.nodes.send(id, message);
  }
}
