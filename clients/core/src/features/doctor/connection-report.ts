// Builds the result of a connection check: a summary and the findings behind it.

import type { NetworkMeasurement, ServerMeasurement } from '../../base/network/measurement.ts';
import { type ActionError, failed, failureText } from '../../base/result.ts';
import { type Text, textIn, type Worded, worded } from '../../base/text/wording.ts';
import { clockText } from '../../base/text/words.ts';
import {
  type Finding,
  networkFindings,
  type RouterKind,
  routerKind,
  type Tone,
} from './network-findings.ts';
import { type MeasuredPeer, type PeerFinding, peerFinding } from './peer-findings.ts';
import { type RelayFacts, relayFinding } from './relay-finding.ts';
import { say } from './texts.ts';

export interface ConnectionReport extends Worded<'summary'> {
  readonly tone: Tone;
  readonly summary: string;
  readonly router: RouterKind;
  readonly findings: readonly Finding[];
  readonly servers: readonly ServerMeasurement[];
  /** Has one finding for each device that is online. */
  readonly peers: readonly PeerFinding[];
}

export interface ConnectionMeasurements extends Worded<'copyWarning'> {
  readonly network: NetworkMeasurement;
  readonly peers: readonly MeasuredPeer[];
  /** The field is true if this device is connected to a node. */
  readonly serverOnline: boolean;
  /** The field is true if a different cluster, which does not know this device, answers at this address. */
  readonly isOtherCluster?: boolean | undefined;
  readonly versionError?: ActionError | undefined;
  readonly isSuspended?: boolean | undefined;
  readonly isDeleted?: boolean | undefined;
  readonly isBehind?: boolean | undefined;
  readonly copyWarning?: string | undefined;
  /** The field is set only if this device's clock is wrong. */
  readonly clockAheadMs?: number | undefined;
  /** The field is omitted if this platform cannot test a relay. */
  readonly relay?: RelayFacts | undefined;
}

export function connectionReport(measured: ConnectionMeasurements): ConnectionReport {
  const { network, peers, serverOnline, relay } = measured;
  const relayFindings = relay === undefined ? [] : [relayFinding(relay)];
  // The STUN servers usually run on the nodes. If the nodes are unreachable, missing replies say nothing about the
  // network.
  const isSilent = network.servers.every(({ answered }) => !answered);
  const consideredNetwork = isSilent && !serverOnline ? { ...network, servers: [] } : network;
  const findings = [
    ...networkFindings(consideredNetwork, serverOnline, relay === 'none'),
    ...relayFindings,
  ];
  const router = routerKind(consideredNetwork);
  const peerFindings = peers.map(peerFinding);
  const rest = { router, findings, servers: network.servers, peers: peerFindings };
  const error = networkIndependentError(measured);
  if (error !== undefined) return { tone: 'bad', ...worded({ summary: error }), ...rest };
  const relayFails = relayFindings.some(({ tone }) => tone === 'bad');
  const { tone, summary } = conclusion(router, peerFindings, serverOnline, relayFails);
  return { tone, ...worded({ summary }), ...rest };
}

/** Returns the error, if any, that would keep this device from connecting on any network. */
function networkIndependentError(measured: ConnectionMeasurements): Text | undefined {
  // Devices whose clocks differ refuse each other.
  if (measured.clockAheadMs !== undefined) return clockText(measured.clockAheadMs);
  if (measured.isOtherCluster) {
    return say('summary.otherCluster');
  }
  if (measured.versionError) return failureText({ ok: false, error: measured.versionError });
  if (measured.isDeleted) return failureText(failed('AUTH_DELETED'));
  if (measured.isSuspended) return say('summary.suspended');
  if (measured.isBehind && !measured.serverOnline) return failureText(failed('SERVERS_BEHIND'));
  return measured.copyWarning === undefined ? undefined : textIn(measured, 'copyWarning');
}

function conclusion(
  router: RouterKind,
  peers: readonly PeerFinding[],
  serverOnline: boolean,
  relayFails: boolean,
): { readonly tone: Tone; readonly summary: Text } {
  const lost = peers.filter(({ tone }) => tone === 'bad').length;
  if (!serverOnline) {
    return {
      tone: 'bad',
      summary: say('summary.offline'),
    };
  }
  if (router === 'blocked') {
    return { tone: 'bad', summary: say('summary.blocked') };
  }
  if (lost > 0) {
    const summary =
      lost === 1 ? say('summary.oneLost') : say('summary.severalLost', { count: lost });
    return { tone: 'bad', summary };
  }
  if (relayFails) return { tone: 'bad', summary: say('summary.relayFails') };
  if (router === 'changing') {
    return { tone: 'fair', summary: say('summary.strict') };
  }
  if (router === 'unknown') {
    return { tone: 'unknown', summary: say('summary.unknown') };
  }
  return { tone: 'good', summary: say('summary.good') };
}
