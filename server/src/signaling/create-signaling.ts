// Wires the signalling hub, presence and pairing to the cluster: to messages from other nodes, to nodes that come and
// go, and to the events of applied Raft commands.

import { randomBytes } from 'node:crypto';
import type { Cluster, ClusterEvent, PeerState } from '@rockpool/cluster';
import type { Head } from '@rockpool/protocol';
import type { DirectoryView } from '../commands/directory-view.ts';
import { type DirectoryEvent, decodeEvent } from '../directory/events.ts';
import {
  type NodeMessageHandlers,
  routeNodeMessages,
} from '../node-messages/route-node-messages.ts';
import { bundleSignals } from '../node-messages/signal-bundles.ts';
import { bytesOf, connectedPeers, nodeStates } from '../node-states.ts';
import { Pairings } from '../pairing/pairings.ts';
import { PresenceExchange } from './presence-exchange.ts';
import { Rooms } from './rooms.ts';
import { type HubPorts, SignalingHub } from './signaling-hub.ts';

export interface SignalingOptions {
  readonly cluster: Cluster;
  readonly view: DirectoryView;
  readonly metrics: {
    signalRelayed(route: 'local' | 'remote', bodyBytes: number): void;
    refused(code: string): void;
  };
  readonly log: {
    warn(fields: object, message: string): void;
    error(fields: object, message: string): void;
  };
  readonly report: NodeMessageHandlers['report'];
  readonly lost: NodeMessageHandlers['lost'];
  readonly mailbox: NodeMessageHandlers['mailbox'];
  /** Returns the wall-clock time in milliseconds. */
  readonly nowMs: () => number;
}

export interface Signaling {
  readonly hub: SignalingHub;
  readonly pairings: Pairings;
  readonly rooms: Rooms;
  presenceCounts(): { readonly local: number; readonly remote: number };
  start(): void;
  stop(): void;
}

export function createSignaling(options: SignalingOptions): Signaling {
  const { cluster, view, metrics, log, nowMs } = options;
  const { nodeId, incarnation, bootNumber } = cluster.identity;
  const send = (node: string, message: Uint8Array) => cluster.nodes.send(node, message);
  const connected = () => connectedPeers(cluster).map(({ id }) => id);
  const pairings = new Pairings({
    self: nodeId,
    connected,
    send,
    randomBytes,
    nowMs,
    after: (delayMs, run) => {
      const timer = setTimeout(run, delayMs).unref();
      return () => clearTimeout(timer);
    },
  });
  const exchange = new PresenceExchange({
    self: { node: nodeId, incarnation: bytesOf(incarnation), boot: bootNumber },
    send,
    connected,
    touched: (pools) => hub.presenceTouched(pools),
    nowMs: () => performance.now(),
  });
  const rooms = new Rooms({ send, connected });
  const receive = routeNodeMessages({
    presence: (node, message) => exchange.receive(node, message),
    signal: (_node, message) => void hub.deliver(message),
    pairing: (node, message) => pairings.receive(node, message),
    room: (node, message) => rooms.receive(node, message),
    report: options.report,
    lost: options.lost,
    mailbox: options.mailbox,
    refused: (node, code) => {
      metrics.refused(code);
      log.warn({ node, code }, 'refused an invalid message from another node');
    },
  });
  const ports: HubPorts = {
    directory: view,
    self: nodeId,
    send: bundleSignals(send),
    relayed: (route, bodyBytes) => metrics.signalRelayed(route, bodyBytes),
    nowMs,
  };
  const hub = new SignalingHub(ports, exchange);
  const peerChanged = (peer: PeerState) => {
    if (peer.connected) exchange.nodeConnected(peer.node.id);
    hub.nodesChanged(nodeStates(cluster));
  };
  const applied = ({ event: bytes }: ClusterEvent) => {
    const decoded = decodeEvent(bytes);
    if (!decoded.ok) return;
    notifyHub(hub, view, decoded.value).catch((error: unknown) => {
      log.error(
        { err: error, event: decoded.value.event },
        'clients could not be notified of a change',
      );
    });
  };
  return {
    hub,
    pairings,
    rooms,
    presenceCounts: () => exchange.presence.counts(),
    start: () => {
      cluster.nodes.onMessage(receive);
      cluster.nodes.onPeerChange(peerChanged);
      cluster.nodes.onMembersChange(() => hub.nodesChanged(nodeStates(cluster)));
      cluster.onEvent(applied);
      cluster.onReplaced(() => {
        view.stateReplaced();
        hub.stateReplaced();
      });
      exchange.start();
    },
    stop: () => {
      exchange.stop();
      hub.stop();
      pairings.stop();
    },
  };
}

export async function notifyHub(
  hub: SignalingHub,
  view: DirectoryView,
  event: DirectoryEvent,
): Promise<void> {
  switch (event.event) {
    case 'userChanged':
      return hub.userChanged(event.user, event.head);
    case 'userDropped':
      return hub.userChanged(event.user, undefined);
    case 'accountSuspended':
      hub.userSuspended(event.user);
      if (await view.isDeleted(event.user)) hub.userDeleted(event.user);
      return;
    case 'accountSettingsChanged':
      return view.accountSettingsChanged();
    case 'poolChanged':
      view.poolChanged(event.pool);
      return hub.poolChanged(event.pool, event.head, event.joined);
    case 'authorityCollected':
      if (event.chain === 'user') return hub.userChanged(event.ref, undefined);
      view.poolChanged(event.ref);
      return hub.membersChanged(event.ref);
    case 'userMeets':
      return hub.userMeets(event.user, event.device);
    case 'memberJoined': {
      await view.catchUp(event.pool);
      const pool = await view.pool(event.pool);
      // A lagging node may not know the pool yet, so it names the chain's first entry as the head. Clients then keep
      // asking for the chain until the node has it.
      const head: Head = pool === undefined ? [0, event.pool[1]] : [pool.seq, pool.head];
      hub.userJoinedPool(event.user, event.pool, head);
      return;
    }
    case 'graceChanged':
      return view.graceChanged();
    case 'adminClaimed':
    case 'adminsChanged':
      return view.adminsChanged();
    case 'appPassEnded':
    case 'outboxAdded':
    case 'pushKeyChanged':
      return;
  }
}
