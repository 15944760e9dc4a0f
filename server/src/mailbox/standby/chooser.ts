// [STBY-1] A node's part in choosing the active mailbox: it shares the heartbeats with the other nodes, and answers with the choice.

import { timingSafeEqual } from 'node:crypto';
import { type Cluster, META } from '@rockpool/cluster';
import { decodeKnownFields } from '@rockpool/protocol';
import type { FastifyBaseLogger, FastifyInstance } from 'fastify';
import {
  HEARTBEAT_EVERY_MS,
  HEARTBEAT_PATH,
  type Heartbeat,
  heartbeatShape,
  keyFor,
} from '../../node-messages/mailbox-heartbeat.ts';
import { encodeNodeMessage, type MailboxMessage } from '../../node-messages/node-messages.ts';
import { connectedPeers } from '../../node-states.ts';
import type { ServiceHealth } from '../../observability/service-health.ts';
import { acceptOnlyCbor, sendCbor } from '../../push/cbor-routes.ts';
import { Roster } from './roster.ts';

/** Released nodes would log each heartbeat as an invalid message. */
const LEVEL_MIN = 3;

export class MailboxChooser {
  readonly #cluster: Cluster;
  readonly #log: FastifyBaseLogger;
  readonly #roster = new Roster();
  /** The active mailbox's last heartbeat to this node. Those from other nodes are not repeated, or they could circulate. */
  #activeBeat: { readonly beat: Heartbeat; readonly heardMs: number } | undefined;

  constructor(cluster: Cluster, log: FastifyBaseLogger) {
    this.#cluster = cluster;
    this.#log = log;
    // A returning node must know the choice before it is ready, or it would confirm its mailbox's outdated one.
    // It must also know that the active mailbox has run, or it would wait a minute for one that dies just now.
    cluster.nodes.onPeerChange(({ connected }) => {
      if (!connected || this.#roster.choice === undefined) return;
      const { beat, heardMs = -Infinity } = this.#activeBeat ?? {};
      this.#tell(performance.now() - heardMs <= 2 * HEARTBEAT_EVERY_MS ? beat : undefined);
    });
    cluster.nodes.onMembersChange(() => this.#roster.forgetSilent(performance.now()));
  }

  get services(): readonly ServiceHealth[] {
    const all = this.#roster.mailboxes(performance.now());
    const active = all.find(({ isActive, isRunning }) => isActive && isRunning);
    return all.map(({ address, state, choice, isActive, isRunning }) => {
      // A standby is not at fault for missing a mailbox that is dead or replaced.
      const follows = isRunning && active !== undefined && choice?.id === active.id;
      const fault = follows && (state === 'cutOff' || state === 'behind') && { fault: state };
      const kind = isActive ? 'mailbox' : 'standby';
      return { kind, url: address, state: isRunning && !fault ? 'up' : 'down', ...fault };
    });
  }

  readonly receive = ({ beat, choice }: Pick<MailboxMessage, 'beat' | 'choice'>): void => {
    this.#roster.learn(choice);
    if (beat) this.#roster.hear(beat, performance.now());
    const isLeader = this.#cluster.isLeader(this.#cluster.groupOf(META));
    const chosen = this.#roster.decide(isLeader, performance.now());
    if (chosen === undefined) return;
    this.#log.info({ address: chosen.address }, 'a mailbox is chosen to be the active one');
    this.#tell();
  };

  readonly routes = async (
    app: FastifyInstance,
    { secret }: { readonly secret: string | undefined },
  ) => {
    const key = secret === undefined ? undefined : keyFor('heartbeat', secret);
    acceptOnlyCbor(app);
    app.post<{ Body?: Buffer }>(HEARTBEAT_PATH, async ({ headers, body }, reply) => {
      const shown = Buffer.from(headers.authorization?.replace('Bearer ', '') ?? '', 'hex');
      if (shown.length !== key?.length || !timingSafeEqual(shown, key))
        return reply.code(403).send();
      if (this.#cluster.level < LEVEL_MIN) return reply.code(404).send();
      const beat = decodeKnownFields(body ?? Buffer.of(), heartbeatShape, Infinity);
      if (!beat.ok) return reply.code(422).send();
      this.receive({ beat: beat.value });
      if (beat.value.id === this.#roster.choice?.id)
        this.#activeBeat = { beat: beat.value, heardMs: performance.now() };
      this.#tell(beat.value);
      if (!(await this.#cluster.ready())) return reply.code(503).send();
      const { choice } = this.#roster;
      const others = this.services.map(({ url }) => url).filter((it) => it !== beat.value.address);
      return sendCbor(reply, { others, ...(choice && { choice }) });
    });
  };

  #tell(beat?: Heartbeat): void {
    const { choice } = this.#roster;
    const bytes = encodeNodeMessage({
      v: 1,
      type: 'mailbox',
      ...(beat && { beat }),
      ...(choice && { choice }),
    });
    for (const { id } of connectedPeers(this.#cluster)) this.#cluster.nodes.send(id, bytes);
  }
}
