// Possible results of a connection check, computed by the engine from invented measurements.
import {
  type ConnectionReport,
  connectionReport,
  type MeasuredPeer,
  type NetworkMeasurement,
} from '@rockpool/client-core';

const [one, two] = ['stun:pool.example.org:3478', 'stun:[2001:db8::1]:3478'];
const ordinary: NetworkMeasurement = {
  servers: [
    { url: one, answered: true, roundTripMs: 18 },
    { url: two, answered: true, roundTripMs: 21 },
  ],
  translated: true,
  mapping: 'steady',
  filtering: 'unknown',
  ipv6: 'works',
};
const blocked: NetworkMeasurement = {
  servers: [one, two].map((url) => ({ url, answered: false })),
  translated: 'unknown',
  mapping: 'unknown',
  filtering: 'unknown',
  ipv6: 'none',
};

const path = { relayed: false, own: 'srflx', other: 'srflx', roundTripMs: 31 } as const;
const ada = { deviceId: 'd2', kind: 'browser', person: { name: 'Brave Puffin', hue: 28 } } as const;
const leo = { deviceId: 'd4', kind: 'desktop', person: { name: 'Quiet Heron', hue: 265 } } as const;
const pools = ['Island weekend'];

const direct: MeasuredPeer = {
  ...ada,
  pools,
  path: 'direct',
  before: { ...path, bytesSent: 0, bytesReceived: 0 },
  after: {
    ...path,
    bytesSent: 900_000,
    bytesReceived: 8_100_000,
  },
  lost: 0.02,
  elapsedMs: 3_000,
};
const through: MeasuredPeer = {
  ...leo,
  pools,
  path: 'relayed',
  through: { ...ada, name: 'Laptop', person: { ...ada.person, userId: 'b2' }, isMine: false },
  roundTripMs: 64,
  elapsedMs: 3_000,
};
const unreachable: MeasuredPeer = {
  ...leo,
  pools,
  path: 'unreachable',
  error: {
    code: 'ownBlocked',
    reason:
      'Your device reaches no address server. Its network or the server may block direct connections.',
    help: 'Try another network, such as a phone’s hotspot. If that does not help, ask whoever runs the server to open its UDP ports.',
  },
  elapsedMs: 3_000,
};

/** Reports by scene name; 'busy' is a check that never ends. */
export const connectionReports: Readonly<Record<string, ConnectionReport | 'busy'>> = {
  busy: 'busy',
  good: connectionReport({ network: ordinary, peers: [direct], serverOnline: true }),
  empty: connectionReport({ network: ordinary, peers: [], serverOnline: true }),
  strict: connectionReport({
    network: { ...ordinary, mapping: 'changing', ipv6: 'none' },
    peers: [direct, through],
    serverOnline: true,
  }),
  blocked: connectionReport({ network: blocked, peers: [unreachable], serverOnline: true }),
  offline: connectionReport({
    network: { ...blocked, servers: [] },
    peers: [],
    serverOnline: false,
  }),
};
