// Drives all groups of the process with one timer, and sends one bundle per peer and turn. Inputs go to the
// cores at once; the output of the cores is handled at the end of the same turn, not at the next tick. Idle
// groups cost nothing.

import type { PeerMessage } from '../core/messages.ts';
import type { RaftEvent } from '../core/types.ts';
import { FRAME_KIND, type FrameKind, type PeerFrame } from '../format/peer-frame.ts';
import {
  encodeProposal,
  type ForwardedProposal,
  type ProposalAnswer,
} from '../format/peer-payload.ts';
import {
  encodeSnapshotAnswer,
  encodeSnapshotChunk,
  type SnapshotAnswer,
} from '../format/snapshot-payload.ts';
import { NodeError } from '../node-error.ts';
import type { ClusterLogger } from '../options.ts';
import { PacedLog } from '../paced-log.ts';
import type { ClientTable } from '../sessions/client-table.ts';
import type { SnapshotRows } from '../store/snapshot-rows.ts';
import type { AppliedEntry } from './apply-commands.ts';
import type { Clock } from './clock.ts';
import { ClockGuard } from './clock-guard.ts';
import { CommandDelay } from './command-delay.ts';
import { CurrentReads } from './current-reads.ts';
import type { LeaderView } from './delivery.ts';
import { FrameReceiver } from './frame-receiver.ts';
import { GroupHistories } from './group-history.ts';
import type { GroupMember, MemberHooks } from './group-member.ts';
import { Handover } from './handover.ts';
import { PeerSendQueue } from './peer-send-queue.ts';
import { Quiescence } from './quiescence.ts';
import { type NodesView, Reconciler, type ReconcilerPorts } from './reconciler.ts';
import { SharedTimer } from './shared-timer.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import { Submissions } from './submissions.ts';
import { TickWheel } from './tick-wheel.ts';

export interface DriverPorts {
  readonly self: string;
  readonly clock: Clock;
  readonly logger: ClusterLogger;
  readonly clientId: Uint8Array;
  /** The rule version of commands that are proposed now. */
  readonly ruleVersion: () => number;
  readonly tableEpoch: number;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly snapshotChunkBytes?: number | undefined;
  /** False when the peer is not connected or its queue is full. */
  send(nodeId: string, kind: FrameKind, payload: Uint8Array): boolean;
  readonly isConnected: (nodeId: string) => boolean;
  /** Called once reads of this node see the entries. */
  applied(entries: readonly AppliedEntry[]): void;
  /** The group's rows as they are on the disk. */
  snapshotRows(group: number): Promise<SnapshotRows>;
  /** A snapshot replaced the group's rows. */
  replaced(group: number): void;
  leadership(group: number, leader: boolean): void;
  /** The nodes that all groups should have. */
  nodes(): NodesView;
  readonly places: ReconcilerPorts['places'];
  /** The node is no longer a member of any group. */
  departed(nodeId: string): void;
  readonly proposeTarget: ReconcilerPorts['proposeTarget'];
  fatal(error: unknown): void;
}

const NO_GROUP: LeaderView = { term: 0, leader: undefined };

export class Driver implements MemberHooks {
  readonly submissions: Submissions;
  readonly reads: CurrentReads;
  readonly history: GroupHistories;
  readonly delay: CommandDelay;
  readonly #ports: DriverPorts;
  readonly #members = new Map<number, GroupMember>();
  /** Groups whose cores may have more output in this turn. */
  readonly #due = new Set<number>();
  /** Answers to forwarded proposals wait for the end of the turn, to share a packet with the append. */
  readonly #replies: [nodeId: string, payload: Uint8Array][] = [];
  readonly #quiescence: Quiescence;
  readonly #sendQueue: PeerSendQueue;
  readonly #wheel: TickWheel;
  readonly #timer: SharedTimer;
  readonly #snapshots: SnapshotSender;
  readonly #receiver: FrameReceiver;
  readonly #reconciler: Reconciler;
  readonly #handover = new Handover(this.#members, (group) => this.wake(group));
  readonly #guard: ClockGuard;
  readonly #log: PacedLog;
  #isClockOff = false;
  #scheduled = false;
  #stopped = false;

  constructor(ports: DriverPorts) {
    this.#ports = ports;
    const { clock, logger } = ports;
    this.history = new GroupHistories(ports.self, () => clock.nowMs());
    this.#guard = new ClockGuard(ports);
    this.#timer = new SharedTimer(clock);
    this.reads = new CurrentReads(this.#timer.after, (group) => this.wake(group));
    this.#log = new PacedLog(logger, () => clock.monotonicMs());
    this.#quiescence = new Quiescence(this.#members, {
      ...ports,
      send: (nodeId, payload) => ports.send(nodeId, FRAME_KIND.idleGroups, payload),
    });
    this.#wheel = new TickWheel({
      ...ports,
      tick: (mayCampaign) => this.#tick(mayCampaign),
      mayRest: () => this.#quiescence.isAloneAndIdle,
    });
    this.#reconciler = new Reconciler(this.#members, {
      ...ports,
      hasWrongClock: (nodeId) => this.#guard.isOff(nodeId),
      wake: (group) => this.wake(group),
    });
    this.#sendQueue = new PeerSendQueue({
      after: clock.after,
      due: () => this.#schedule(),
      send: (nodeId, bundle) => ports.send(nodeId, FRAME_KIND.raft, bundle),
      dropped: (group, nodeId) => this.#members.get(group)?.raft.unreachable(nodeId),
    });
    this.#snapshots = new SnapshotSender({
      chunkBytes: ports.snapshotChunkBytes,
      open: ports.snapshotRows,
      send: (nodeId, chunk) =>
        ports.send(nodeId, FRAME_KIND.snapshotChunk, encodeSnapshotChunk(chunk)),
      ended: (group, nodeId, isReceived) => {
        if (isReceived) this.history.snapshot(group);
        this.#members.get(group)?.raft.snapshotEnded(nodeId, isReceived);
        this.wake(group);
      },
      fatal: (error) => this.fatal(error),
    });
    this.submissions = new Submissions({
      ...ports,
      after: this.#timer.after,
      view: (group) => this.view(group),
      propose: (proposal) => this.#propose(proposal),
      forward: (leader, proposal) =>
        ports.send(leader, FRAME_KIND.proposal, encodeProposal(proposal)),
    });
    this.delay = new CommandDelay({
      ...ports,
      send: (nodeId, payload) => ports.send(nodeId, FRAME_KIND.commandDelay, payload),
      ended: () => this.submissions.retry(),
    });
    this.#receiver = new FrameReceiver({
      self: ports.self,
      members: this.#members,
      submissions: this.submissions,
      snapshots: this.#snapshots,
      quiescence: this.#quiescence,
      delay: this.delay,
      log: this.#log,
      reply: (nodeId, payload) => {
        this.#replies.push([nodeId, payload]);
        this.#schedule();
      },
      propose: (proposal, from) => this.#propose(proposal, from),
      wake: (group) => this.wake(group),
      drain: (group) => this.#drain(group),
    });
  }

  start(members: readonly GroupMember[]): void {
    for (const member of members) this.#members.set(member.group, member);
    this.#quiescence.start();
    this.#wheel.start();
  }

  /** loopLagMs: the longest delay of the event loop within the last 10 to 20 s. */
  get health(): Readonly<{ loopLagMs: number; isClockOff: boolean; clockAheadMs: number }> {
    const clockAheadMs = this.#guard.aheadMs;
    return { loopLagMs: this.#wheel.lagMs, isClockOff: this.#isClockOff, clockAheadMs };
  }

  /** The group is quiescent on all of its nodes: it is not ticked. */
  isQuiescent(group: number): boolean {
    return this.#quiescence.isQuiescent(group);
  }

  /**
   * Transfers every group that this node leads to the most up-to-date follower, so that no election timeout
   * passes when this node stops. Resolves when all transfers have succeeded or failed.
   */
  async handOver(): Promise<void> {
    if (!this.#stopped) await this.#handover.finish();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#handover.end();
    this.#wheel.stop();
    this.#sendQueue.stop();
    this.submissions.stop();
    this.reads.stop();
    this.#timer.stop();
    this.#snapshots.stop();
    await Promise.all([...this.#members.values()].map((member) => member.stop()));
  }

  member(group: number): GroupMember | undefined {
    return this.#members.get(group);
  }

  view(group: number): LeaderView {
    return this.#members.get(group)?.raft ?? NO_GROUP;
  }

  /** Call this for frames of every kind: by Raft alone, a node that leads nothing would hear only the clocks of leaders. */
  observeClock({ sender, clockMs }: PeerFrame): void {
    this.#guard.observe(sender, clockMs);
  }

  received(frame: PeerFrame): void {
    if (this.#stopped) return;
    this.#quiescence.heard(frame.sender);
    try {
      this.#receiver.received(frame);
    } catch (error) {
      this.fatal(error);
    }
  }

  peerConnected(): void {
    if (!this.#stopped) this.submissions.retry();
  }

  /** The connection broke: messages from and to the peer may be lost. */
  peerLost(nodeId: string): void {
    if (this.#stopped) return;
    this.submissions.disconnected(nodeId);
    this.#sendQueue.lost(nodeId);
    this.#quiescence.lost(nodeId);
    this.#reconciler.lost(nodeId);
    this.delay.lost(nodeId);
    for (const member of this.#members.values()) {
      member.raft.connectionLost(nodeId);
      this.wake(member.group);
    }
  }

  wake(group: number): void {
    this.#quiescence.resumeGroup(group);
    this.#drain(group);
  }

  send(message: PeerMessage): void {
    this.#sendQueue.add(message);
    this.#schedule();
  }

  applied(entries: readonly AppliedEntry[]): void {
    for (const entry of entries) this.submissions.applied(entry);
    this.#ports.applied(entries);
  }

  sendSnapshot(group: number, to: string): void {
    const { term } = this.view(group);
    this.#ports.logger.info({ group, node: to, term }, 'a follower needs a snapshot');
    this.#snapshots.want(group, to, term);
  }

  answerSnapshot(to: string, answer: SnapshotAnswer): void {
    this.#ports.send(to, FRAME_KIND.snapshotAnswer, encodeSnapshotAnswer(answer));
  }

  skipped(group: number, sessions: ClientTable): void {
    this.submissions.skipped(group, sessions);
  }

  replaced(group: number): void {
    this.#ports.logger.info({ group }, 'a snapshot was installed');
    this.history.snapshot(group);
    this.#ports.replaced(group);
  }

  readConfirmed(group: number, read: number): void {
    this.reads.confirmed(group, read);
  }

  readFailed(group: number, read: number): void {
    this.reads.failed(group, read);
  }

  compacted(group: number): void {
    this.history.compacted(group);
  }

  event(group: number, event: RaftEvent): void {
    const { logger, self } = this.#ports;
    this.history.track(group, event);
    switch (event.kind) {
      case 'roleChanged':
        logger.debug({ group, ...event }, 'role changed');
        if (event.to === 'leader') this.#ports.leadership(group, true);
        else if (event.from === 'leader') {
          this.#snapshots.abandon(group);
          this.#ports.leadership(group, false);
          this.#handover.check();
        }
        // All groups share the disk. Transfer the others now, before each of them notices the stall by
        // itself.
        if (event.from === 'leader' && event.reason === 'diskStalled') this.#handover.transferAll();
        return;
      case 'leaderChanged': {
        const { term, leader } = event;
        logger.debug({ group, term, leader, here: leader === self }, 'leader changed');
        if (leader === undefined) return;
        this.submissions.retry(group);
        this.wake(group);
        return;
      }
      case 'snapshotNotNeeded':
        return;
      case 'messageRefused':
        this.#log.warn(
          event.reason,
          { group, ...event },
          'refused a Raft message that no correct node sends',
        );
        if (event.reason === 'lostAcknowledged') {
          this.fatal(
            new NodeError('STORE_BEHIND', `The log of group ${group} lacks acknowledged entries.`),
          );
        }
        return;
    }
  }

  fatal(error: unknown): void {
    this.#ports.fatal(error);
  }

  #tick(mayCampaign: boolean): void {
    this.#checkClock();
    for (const { raft, group } of this.#quiescence.active) {
      raft.tick(mayCampaign);
      if (raft.hasOutput) this.#drain(group);
    }
    this.#quiescence.tick();
    this.reads.wakeWaiting();
    this.submissions.retry();
    this.#snapshots.tick();
    this.#reconciler.tick();
    this.#handover.check();
  }

  #checkClock(): void {
    const wasClockOff = this.#isClockOff;
    this.#isClockOff = this.#guard.isClockOff();
    if (this.#isClockOff === wasClockOff) return;
    const { logger } = this.#ports;
    if (this.#isClockOff) {
      logger.error(
        {},
        'the clock of this node differs from those of the other nodes by seconds; check NTP',
      );
    } else logger.info({}, 'the clock of this node agrees with those of the other nodes again');
  }

  #drain(group: number): void {
    this.#wheel.endRest();
    this.#due.add(group);
    this.#schedule();
  }

  /** Handles everything that is queued in this turn of the event loop together. */
  #schedule(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    this.#ports.clock.soon(() => this.#turn());
  }

  #turn(): void {
    if (this.#stopped) return;
    try {
      for (const [nodeId, payload] of this.#replies.splice(0))
        this.#ports.send(nodeId, FRAME_KIND.proposalReply, payload);
      const due = [...this.#due];
      this.#due.clear();
      for (const group of due) {
        const member = this.#members.get(group);
        if (member === undefined) continue;
        this.reads.ask(group, member.raft);
        member.drain();
      }
      this.#sendQueue.flush();
    } catch (error) {
      this.fatal(error);
    }
    this.#scheduled = false;
    // Output that was added during this turn gets its own turn, so that other inputs are read in between.
    if (this.#due.size > 0) this.#schedule();
  }

  #propose(proposal: ForwardedProposal, from?: string): ProposalAnswer {
    const { group, command, ruleVersion, tableEpoch } = proposal;
    const member = this.#members.get(group);
    if (member?.raft.role !== 'leader') return 'notLeader';
    if (this.delay.isOn) return 'busy';
    const entryTimeMs = this.#ports.clock.nowMs() - this.#guard.aheadMs;
    const result = member.raft.propose({ command, entryTimeMs, ruleVersion, tableEpoch });
    this.wake(group);
    if (!result.ok) return result.code === 'NOT_LEADER' ? 'notLeader' : 'busy';
    if (from !== undefined) this.#sendQueue.awaits(from, group, result.index);
    return 'appended';
  }
}
