// Builds the configuration of the relay (coturn) that runs beside the nodes. The relay forwards only to public
// addresses. An exception for its own address is added when it is started (see relay-address.ts).

/** The relay's port follows the port of the node's STUN server, 3478. */
export const RELAY_PORT = 3479;
/** Each relayed connection uses one of these ports, or two if both devices use the relay. */
const RELAYED_PORTS = { first: 49_152, last: 53_247 };
/** Each connection may use 10 Mbit/s in each direction. */
const BYTES_PER_SECOND_MAX = 1_250_000;
/** The limit applies to one device, which opens one connection for each peer and transport protocol. */
const CONNECTIONS_PER_USER_MAX = 256;

/**
 * The relay never forwards to addresses of the machine itself, of private networks or of a cloud's internal services
 * (RFC 6890). Without this list a member could use the relay to reach services behind the firewall.
 */
const DENIED_PEER_RANGES = [
  // These ranges are "this network" and loopback.
  '0.0.0.0-0.255.255.255',
  '127.0.0.0-127.255.255.255',
  // These ranges are private networks.
  '10.0.0.0-10.255.255.255',
  '172.16.0.0-172.31.255.255',
  '192.168.0.0-192.168.255.255',
  // This range is shared by a provider's customers (carrier-grade NAT).
  '100.64.0.0-100.127.255.255',
  // The link-local range includes the metadata services of clouds.
  '169.254.0.0-169.254.255.255',
  // These ranges are for protocol assignments, for benchmarks, and reserved.
  '192.0.0.0-192.0.0.255',
  '198.18.0.0-198.19.255.255',
  '240.0.0.0-255.255.255.255',
  // This range covers IPv6 loopback, and IPv4 addresses written as IPv6. A range starting at "::" would deny every IPv4
  // address too.
  '::1-::ffff:ffff:ffff',
  // These ranges contain IPv4 addresses behind a translator or a tunnel.
  '64:ff9b::-64:ff9b:1:ffff:ffff:ffff:ffff:ffff',
  '2002::-2002:ffff:ffff:ffff:ffff:ffff:ffff:ffff',
  // These IPv6 ranges are private, link-local, and what was once called site-local.
  'fc00::-fdff:ffff:ffff:ffff:ffff:ffff:ffff:ffff',
  'fe80::-feff:ffff:ffff:ffff:ffff:ffff:ffff:ffff',
];

export interface RelayPorts {
  readonly port?: number;
  readonly relayedPorts?: { readonly first: number; readonly last: number };
}

/** Returns the URLs that clients get. The TCP URL is for networks that block UDP. */
export function relayUrls(host: string, port = RELAY_PORT): readonly string[] {
  return [`turn:${host}:${port}`, `turn:${host}:${port}?transport=tcp`];
}

/** Returns the text of turnserver.conf. */
export function relayConfiguration(
  host: string,
  secret: string,
  { port = RELAY_PORT, relayedPorts = RELAYED_PORTS }: RelayPorts = {},
  tls?: { readonly port: number; readonly pem: string },
): string {
  return [
    '# Written by "rockpool init" at each run.',
    `realm=${host}`,
    `listening-port=${port}`,
    `min-port=${relayedPorts.first}`,
    `max-port=${relayedPorts.last}`,
    'use-auth-secret',
    `static-auth-secret=${secret}`,
    'fingerprint',
    `max-bps=${BYTES_PER_SECOND_MAX}`,
    `user-quota=${CONNECTIONS_PER_USER_MAX}`,
    'no-cli',
    ...(tls === undefined
      ? ['no-tls']
      : [`tls-listening-port=${tls.port}`, `cert=${tls.pem}`, `pkey=${tls.pem}`]),
    'no-dtls',
    'no-tcp-relay',
    'no-rfc5780',
    'no-multicast-peers',
    ...DENIED_PEER_RANGES.map((range) => `denied-peer-ip=${range}`),
    '',
  ].join('\n');
}
