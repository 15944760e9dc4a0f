// Adapts RTCPeerConnection to the engine's port. All decisions (which side yields, what is signed, which
// description is applied) are made by the engine.

import type {
  Channel,
  ChannelEvents,
  IcePaths,
  PathMeasurement,
  PeerConnection,
  PeerConnectionEvents,
  PeerConnectionPort,
} from '@rockpool/client-core';
import { isPublicAddress } from '@rockpool/client-core/candidate';
import { sha256Bytes } from '@rockpool/protocol';

/** The sender continues when fewer bytes than this are buffered. */
const BUFFER_LOW_BYTES = 256 * 1024;
/** How long to wait for the first candidate once gathering has started. In tests, 5 ms were always enough. */
const GATHERING_START_MS = 250;

const PRENEGOTIATED_CHANNEL = { negotiated: true, id: 0 };

export const browserPeers: PeerConnectionPort = {
  // Browsers support TURN over UDP, TCP and TLS.
  canRelay: () => true,
  create: (paths, events) => adaptConnection(new RTCPeerConnection(configurationOf(paths)), events),
};

export function adaptConnection(
  connection: RTCPeerConnection,
  events: PeerConnectionEvents,
): PeerConnection {
  const gathering = firstCandidate(connection);
  connection.onnegotiationneeded = () => events.onNegotiationNeeded();
  connection.onicecandidate = ({ candidate }) => {
    events.onCandidate(candidate?.candidate ?? '', candidate?.sdpMid ?? '');
  };
  connection.onconnectionstatechange = () => events.onState(connection.connectionState);
  connection.ondatachannel = ({ channel }) => {
    waitUntilSendable(connection);
    const wrapped = wrapChannel(connection, channel);
    events.onChannel(wrapped, (channelEvents) => connectEvents(channel, channelEvents));
  };
  return {
    async setLocalDescription() {
      await connection.setLocalDescription();
      const { type, sdp } = connection.localDescription ?? {};
      if ((type !== 'offer' && type !== 'answer') || sdp === undefined) {
        throw new Error('the browser created no session description');
      }
      return { type, sdp };
    },
    async setRemoteDescription(type, sdp) {
      const isRollback = type === 'offer' && connection.signalingState === 'have-local-offer';
      if (isRollback) await gathering;
      await connection.setRemoteDescription({ type, sdp });
    },
    addCandidate: (candidate, mid) => connection.addIceCandidate({ candidate, sdpMid: mid }),
    get signalingState() {
      return narrowSignalingState(connection.signalingState);
    },
    createChannel(label, channelEvents, sent) {
      const delivery = sent === 'once' ? { ordered: false, maxRetransmits: 0 } : {};
      const channel = connection.createDataChannel(
        label,
        sent === 'agreed' ? PRENEGOTIATED_CHANNEL : delivery,
      );
      connectEvents(channel, channelEvents);
      return wrapChannel(connection, channel);
    },
    takePaths(next) {
      connection.setConfiguration(configurationOf(next));
      return true;
    },
    restartIce: () => connection.restartIce(),
    remoteFingerprint: () => liveFingerprint(connection),
    stats: () => selectedPairStats(connection),
    close: () => connection.close(),
  };
}

/**
 * A rollback must wait for this promise: if an offer is rolled back before its first ICE candidate, Chromium (seen in
 * 153) gathers forever without a result. Resolves at the first candidate, which takes milliseconds, or shortly after
 * gathering has started if only a slow relay is available.
 */
function firstCandidate(connection: RTCPeerConnection): Promise<void> {
  return new Promise((resolve) => {
    const found = () => resolve();
    connection.addEventListener('icecandidate', found, { once: true });
    connection.addEventListener(
      'icegatheringstatechange',
      () => setTimeout(found, GATHERING_START_MS),
      { once: true },
    );
  });
}

/**
 * Chromium (seen in 156) reports a remote peer's channel as open just before it can send, and silently drops data that
 * is sent in between. One task on the signaling thread reports the channel and then enables sending (libwebrtc's
 * DataChannelController::OnDataChannelOpenMessage). Reading `canTrickleIceCandidates` blocks until that task is done.
 */
function waitUntilSendable(connection: RTCPeerConnection): void {
  void connection.canTrickleIceCandidates;
}

export function configurationOf({ stun, turn, relayOnly }: IcePaths): RTCConfiguration {
  const iceServers: RTCIceServer[] = stun.length === 0 ? [] : [{ urls: [...stun] }];
  if (turn !== undefined) iceServers.push({ ...turn, urls: [...turn.urls] });
  return {
    iceServers,
    iceTransportPolicy: relayOnly ? 'relay' : 'all',
    bundlePolicy: 'max-bundle',
  };
}

function narrowSignalingState(state: RTCSignalingState) {
  // Provisional answers are never used, so the two pranswer states cannot occur.
  return state === 'have-local-pranswer' || state === 'have-remote-pranswer' ? 'stable' : state;
}

function connectEvents(channel: RTCDataChannel, events: ChannelEvents): void {
  channel.binaryType = 'arraybuffer';
  channel.bufferedAmountLowThreshold = BUFFER_LOW_BYTES;
  let opened = false;
  // A channel created by the other side may already be open, and still fire its open event later.
  const open = () => {
    if (opened) return;
    opened = true;
    events.onOpen();
  };
  channel.onopen = open;
  channel.onclose = () => events.onClose();
  channel.onbufferedamountlow = () => events.onDrained();
  channel.onmessage = (event) => {
    if (event.data instanceof ArrayBuffer) events.onMessage(new Uint8Array(event.data));
  };
  if (channel.readyState === 'open') open();
}

function wrapChannel(connection: RTCPeerConnection, channel: RTCDataChannel): Channel {
  return {
    label: channel.label,
    get bufferedBytes() {
      return channel.bufferedAmount;
    },
    send(frame) {
      // Channels of a closed connection stay open briefly, and would silently drop the frame.
      if (channel.readyState !== 'open' || connection.signalingState === 'closed') return false;
      try {
        channel.send(frame as Uint8Array<ArrayBuffer>);
        return true;
      } catch {
        return false; // The browser's send buffer is full.
      }
    },
    close: () => channel.close(),
  };
}

/** Returns the SHA-256 hash of the DTLS peer's certificate, or an empty array while there is no certificate. */
function liveFingerprint(connection: RTCPeerConnection): Uint8Array | 'unavailable' {
  const transport = connection.sctp?.transport;
  if (transport === undefined || !('getRemoteCertificates' in transport)) return 'unavailable';
  const [certificate] = transport.getRemoteCertificates();
  return certificate === undefined ? new Uint8Array(0) : sha256Bytes(new Uint8Array(certificate));
}

async function selectedPairStats(connection: RTCPeerConnection): Promise<PathMeasurement> {
  const report = await connection.getStats();
  const all = [...report.values()];
  // After an ICE restart, several pairs are nominated, so the selected pair is looked up. Firefox has no transport
  // stats, and sets `selected` on the pair instead.
  const selectedId = all.find(({ type }) => type === 'transport')?.selectedCandidatePairId;
  const pair: RTCIceCandidatePairStats | undefined =
    report.get(selectedId) ?? all.find((it) => it.type === 'candidate-pair' && it.selected);
  if (pair === undefined) return {};
  const own: CandidateStats | undefined = report.get(pair.localCandidateId);
  const other: CandidateStats | undefined = report.get(pair.remoteCandidateId);
  const seconds = pair.currentRoundTripTime;
  return {
    relayed: own?.candidateType === 'relay' || other?.candidateType === 'relay',
    ...optional('roundTripMs', seconds === undefined ? undefined : Math.round(seconds * 1000)),
    ...optional('own', own?.candidateType),
    ...optional('other', other?.candidateType),
    ...optional('ipv6', own?.address?.includes(':') || other?.address?.includes(':')),
    ...optional('isOtherPrivate', other?.address ? !isPublicAddress(other.address) : undefined),
    ...optional('bytesSent', pair.bytesSent),
    ...optional('bytesReceived', pair.bytesReceived),
  };
}

/** An RTCIceCandidateStats; TypeScript's DOM library has no type for it. */
interface CandidateStats {
  readonly candidateType?: RTCIceCandidateType;
  readonly address?: string | null;
}

function optional<Name extends string, Value>(name: Name, value: Value | undefined) {
  return value === undefined ? {} : ({ [name]: value } as Record<Name, Value>);
}
