// Raw measurements of a network.

import type { CandidateKind } from './candidate.ts';
import type { Mapping } from './seen-candidates.ts';

/** The reply of one STUN server. */
export interface ServerMeasurement {
  readonly url: string;
  readonly answered: boolean;
  readonly roundTripMs?: number;
}

/** From which addresses the router accepts packets to a port that this device has used. */
export type Filtering = 'anyone' | 'sameAddress' | 'samePort' | 'unknown';

export interface NetworkMeasurement {
  readonly servers: readonly ServerMeasurement[];
  /** Whether the public address differs from the device's own (NAT). */
  readonly translated: boolean | 'unknown';
  readonly mapping: Mapping;
  /** Always 'unknown' in browsers. A program can test it if a STUN server has two addresses. */
  readonly filtering: Filtering;
  /** 'address': the device has an IPv6 address, but no server to test it with. */
  readonly ipv6: 'works' | 'address' | 'none' | 'unknown';
}

/** Result of testing the servers' relay as a device uses it. */
export interface RelayMeasurement {
  readonly url: string;
  /**
   * 'refused': the relay rejects this device. 'closed': it accepts the device, but no data arrives through
   * it. 'sameNetwork': not testable, because the relay only forwards to the internet and sees this device in
   * its own network.
   */
  readonly outcome: 'works' | 'closed' | 'sameNetwork' | 'refused' | 'silent';
}

/** The platform's statistics of the path in use. */
export interface PathMeasurement {
  readonly roundTripMs?: number;
  /** Omitted while no path is selected. */
  readonly relayed?: boolean;
  readonly own?: CandidateKind;
  readonly other?: CandidateKind;
  readonly ipv6?: boolean;
  /** Whether the other device has a private IP address. Omitted if the platform hides the address. */
  readonly isOtherPrivate?: boolean;
  /** The bytes since the connection was opened. */
  readonly bytesSent?: number;
  readonly bytesReceived?: number;
}
