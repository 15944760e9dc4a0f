// What the peer transport needs from the node, and the events that it reports.

import type { TLSSocket } from 'node:tls';
import type { StoreClaim } from '../format/identity.ts';
import type { FrameHeader, PeerFrame } from '../format/peer-frame.ts';
import type { Hello } from '../format/peer-payload.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import type { NodeError } from '../node-error.ts';
import type { ClusterLogger } from '../options.ts';
import type { NodeKey } from './node-key.ts';

export interface PeerPorts {
  readonly self: MemberNode;
  readonly clusterId: string;
  /** Sent at the start of every connection. */
  hello(): Hello;
  /** The key for a connection that is made now. */
  key(): NodeKey;
  readonly logger: ClusterLogger;
  members(): readonly MemberNode[];
  member(nodeId: string): MemberNode | undefined;
  memberByFingerprint(fingerprint: string): MemberNode | undefined;
  /** The id of a node with this key that has left the cluster. */
  formerMember(fingerprint: string): string | undefined;
  /** A connection that asks to join the cluster, by a token or by the cluster's secret. Resolves to false if the request was refused. */
  onJoining(socket: TLSSocket): Promise<boolean>;
  addressOf(node: MemberNode): string | undefined;
  /** Where the peer was found when it did not answer at its address. */
  foundAt?(nodeId: string): string | undefined;
  /** The header of a frame that is sent now. */
  header(receiver: string): FrameHeader;
  /** False if the peer's store is older than the last known one. */
  admit(nodeId: string, claim: StoreClaim): boolean;
  /** The member announced the address at which it can be reached. */
  onHello(nodeId: string, hello: Hello): void;
  /** Any other valid frame of a member. */
  onFrame(frame: PeerFrame): void;
  onPeerChange(nodeId: string): void;
  /** A connection to or from the peer broke: frames in either direction may be lost. */
  onLost(nodeId: string): void;
  /** The other members refuse this node. */
  onRefused(error: NodeError): void;
}
