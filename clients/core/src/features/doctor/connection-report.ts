// The result of a connection check: a summary and the findings behind it.

import type { NetworkMeasurement, ServerMeasurement } from '../../base/network/measurement.ts';
import { clockInWords } from '../../base/text/words.ts';
import {
  type Finding,
  networkFindings,
  type RouterKind,
  routerKind,
  type Tone,
} from './network-findings.ts';
import { type MeasuredPeer, type PeerFinding, peerFinding } from './peer-findings.ts';
import { type RelayFacts, relayFinding } from './relay-finding.ts';

export interface ConnectionReport {
  readonly tone: Tone;
  readonly summary: string;
  readonly router: RouterKind;
  readonly findings: readonly Finding[];
  readonly servers: readonly ServerMeasurement[];
  /** Devices that are online. */
  readonly peers: readonly PeerFinding[];
}

export interface Measured {
  readonly network: NetworkMeasurement;
  readonly peers: readonly MeasuredPeer[];
  /** Whether this device is connected to a node. */
  readonly serverOnline: boolean;
  /** Another cluster answers at this address, which does not know this device. */
  readonly isOtherCluster?: boolean | undefined;
  readonly isSuspended?: boolean | undefined;
  readonly copyWarning?: string | undefined;
  /** Set if this device's clock is wrong. */
  readonly clockAheadMs?: number | undefined;
  /** Omitted if this platform cannot test a relay. */
  readonly relay?: RelayFacts | undefined;
}

export function connectionReport(measured: Measured): ConnectionReport {
  const { network, peers, serverOnline, relay } = measured;
  const relayFindings = relay === undefined ? [] : [relayFinding(relay)];
  // The address servers usually run on the nodes. If the nodes are out of reach, missing replies say nothing
  // about the network.
  const isSilent = network.servers.every(({ answered }) => !answered);
  const consideredNetwork = isSilent && !serverOnline ? { ...network, servers: [] } : network;
  const findings = [...networkFindings(consideredNetwork, serverOnline), ...relayFindings];
  const router = routerKind(consideredNetwork);
  const peerFindings = peers.map(peerFinding);
  const rest = { router, findings, servers: network.servers, peers: peerFindings };
  const trouble = troubleBeforeAll(measured);
  if (trouble !== undefined) return { tone: 'bad', summary: trouble, ...rest };
  const relayFails = relayFindings.some(({ tone }) => tone === 'bad');
  const { tone, summary } = conclusion(router, peerFindings, serverOnline, relayFails);
  return { tone, summary, ...rest };
}

/** What keeps this device from connecting on any network. */
function troubleBeforeAll(measured: Measured): string | undefined {
  // Devices whose clocks differ refuse each other.
  if (measured.clockAheadMs !== undefined) return clockInWords(measured.clockAheadMs);
  if (measured.isOtherCluster) {
    return 'Another Rockpool answers at this address. It does not know this device.';
  }
  return measured.isSuspended
    ? 'Your account is suspended. Open connections go on; ask whoever runs the servers.'
    : measured.copyWarning;
}

function conclusion(
  router: RouterKind,
  peers: readonly PeerFinding[],
  serverOnline: boolean,
  relayFails: boolean,
): Pick<ConnectionReport, 'tone' | 'summary'> {
  const lost = peers.filter(({ tone }) => tone === 'bad').length;
  if (!serverOnline) {
    return {
      tone: 'bad',
      summary: 'The servers are out of reach. Open connections go on; new ones have to wait.',
    };
  }
  if (router === 'blocked') {
    return { tone: 'bad', summary: 'This network lets no direct connections out.' };
  }
  if (lost > 0) {
    const who = lost === 1 ? 'One device' : `${lost} devices`;
    return { tone: 'bad', summary: `${who} cannot be reached from here.` };
  }
  if (relayFails) return { tone: 'bad', summary: 'The relay of your server does not work.' };
  if (router === 'changing') {
    return { tone: 'fair', summary: 'From here, only devices on some networks can be reached.' };
  }
  if (router === 'unknown') {
    return { tone: 'unknown', summary: 'Not everything could be tested.' };
  }
  return { tone: 'good', summary: 'This network is fine for Rockpool.' };
}
