// Defines the raw results of measuring a device's network.

import type { CandidateKind } from './candidate.ts';
import type { Mapping } from './seen-candidates.ts';

/** Describes the reply of one STUN server. */
export interface ServerMeasurement {
  readonly url: string;
  readonly answered: boolean;
  readonly roundTripMs?: number;
}

/** Says from which addresses the router accepts packets to a port that this device has used. */
export type Filtering = 'anyone' | 'sameAddress' | 'samePort' | 'unknown';

export interface NetworkMeasurement {
  readonly servers: readonly ServerMeasurement[];
  /** Says whether the public address differs from the device's own address (NAT). */
  readonly translated: boolean | 'unknown';
  readonly mapping: Mapping;
  /** Filtering is always 'unknown' in browsers. A native program can test it if a STUN server has two addresses. */
  readonly filtering: Filtering;
  /** 'address' means that the device has an IPv6 address, but no server with which to test it. */
  readonly ipv6: 'works' | 'address' | 'none' | 'unknown';
}

/** Describes the result of testing the servers' relay in the way that a device uses it. */
export interface RelayMeasurement {
  readonly url: string;
  /**
   * 'refused' means that the relay rejects this device. 'closed' means that the relay accepts the device, but passes no
   * data. 'sameNetwork' means that no test is possible, because the relay forwards only to the internet and sees this
   * device in the relay's own network.
   */
  readonly outcome: 'works' | 'closed' | 'sameNetwork' | 'refused' | 'silent';
}

/** The platform reports these statistics about the network path in use. */
export interface PathMeasurement {
  readonly roundTripMs?: number;
  /** The field is omitted while no path is selected. */
  readonly relayed?: boolean;
  readonly own?: CandidateKind;
  readonly other?: CandidateKind;
  readonly ipv6?: boolean;
  /** Says whether the other device has a private IP address. The field is omitted if the platform hides the address. */
  readonly isOtherPrivate?: boolean;
  /** Both byte counts start when the connection is opened. */
  readonly bytesSent?: number;
  readonly bytesReceived?: number;
}
