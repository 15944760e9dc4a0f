// Decodes the payloads that peers send to the driver, and passes each to the component that handles it.

import type { PeerMessage } from '../core/messages.ts';
import { FRAME_KIND, type PeerFrame } from '../format/peer-frame.ts';
import {
  decodeProposal,
  decodeProposalReply,
  decodeRaftBundle,
  encodeProposalReply,
  type ForwardedProposal,
  type ProposalAnswer,
} from '../format/peer-payload.ts';
import { decodeSnapshotAnswer, decodeSnapshotChunk } from '../format/snapshot-payload.ts';
import type { PacedLog } from '../paced-log.ts';
import type { CommandDelay } from './command-delay.ts';
import type { GroupMember } from './group-member.ts';
import type { Quiescence } from './quiescence.ts';
import type { SnapshotSender } from './snapshot-sender.ts';
import type { Submissions } from './submissions.ts';

export interface FrameReceiverDeps {
  readonly self: string;
  readonly members: ReadonlyMap<number, GroupMember>;
  readonly submissions: Submissions;
  readonly snapshots: SnapshotSender;
  readonly quiescence: Quiescence;
  readonly delay: CommandDelay;
  readonly log: PacedLog;
  reply(nodeId: string, payload: Uint8Array): void;
  propose(proposal: ForwardedProposal, from: string): ProposalAnswer;
  /**
   * Must be called before the core gets an input that ends quiescence. Otherwise the time before the input
   * would count towards the election timeout that starts with the input.
   */
  wake(group: number): void;
  /** The core may have an answer to send; the group stays quiescent. */
  drain(group: number): void;
}

/** These messages do not end quiescence. */
const HEARTBEATS: ReadonlySet<PeerMessage['kind']> = new Set(['heartbeat', 'heartbeatReply']);

export class FrameReceiver {
  readonly #deps: FrameReceiverDeps;

  constructor(deps: FrameReceiverDeps) {
    this.#deps = deps;
  }

  /** Throws when an invariant of a core is broken. */
  received(frame: PeerFrame): void {
    if (!this.#receive(frame)) this.#unreadable(frame);
  }

  /** False for a payload that cannot be decoded. */
  #receive(frame: PeerFrame): boolean {
    const { members, submissions, snapshots } = this.#deps;
    const { sender, payload } = frame;
    switch (frame.kind) {
      case FRAME_KIND.raft:
        return this.#step(frame);
      case FRAME_KIND.proposal:
        return this.#propose(frame);
      case FRAME_KIND.proposalReply: {
        const reply = decodeProposalReply(payload);
        if (reply !== undefined) submissions.replied(sender, reply);
        return reply !== undefined;
      }
      case FRAME_KIND.snapshotChunk: {
        const chunk = decodeSnapshotChunk(payload);
        if (chunk !== undefined) members.get(chunk.group)?.chunk(sender, chunk);
        return chunk !== undefined;
      }
      case FRAME_KIND.snapshotAnswer: {
        const answer = decodeSnapshotAnswer(payload);
        if (answer !== undefined) snapshots.answered(sender, answer);
        return answer !== undefined;
      }
      case FRAME_KIND.idleGroups:
        return this.#deps.quiescence.received(sender, payload);
      case FRAME_KIND.commandDelay:
        return this.#deps.delay.received(sender, payload);
      default:
        return true;
    }
  }

  #step({ payload, sender }: PeerFrame): boolean {
    const { members, self, wake, drain } = this.#deps;
    const messages = decodeRaftBundle(payload, sender, self);
    for (const message of messages ?? []) {
      const { group, kind, term } = message;
      const member = members.get(group);
      if (member === undefined) continue;
      // A heartbeat does not wake a quiescent group: the leader sends them until its last follower is quiescent.
      if (HEARTBEATS.has(kind) && term <= member.raft.term) drain(group);
      else wake(group);
      member.raft.step(message);
    }
    return messages !== undefined;
  }

  #propose({ payload, sender }: PeerFrame): boolean {
    const { propose, reply } = this.#deps;
    const proposal = decodeProposal(payload);
    if (proposal === undefined) return false;
    const answer = propose(proposal, sender);
    reply(sender, encodeProposalReply({ request: proposal.request, answer }));
    return true;
  }

  #unreadable({ sender: node, kind }: PeerFrame): void {
    const code = 'PEER_FRAME_REFUSED';
    this.#deps.log.warn(code, { code, node, kind }, 'a peer sent a payload that cannot be decoded');
  }
}
