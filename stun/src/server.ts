/*
 * The STUN server. It opens the sockets for UDP and optionally TCP, and chooses whether UDP datagrams are processed
 * in batches or one at a time. binding-responder.ts computes the answers for all of them.
 */
import { isIP } from 'node:net';
import { openBatchedUdp, warnWithoutBatches } from './batched/batched-udp.ts';
import { bindSockets, closeSockets } from './bind-sockets.ts';
import { portableUdp } from './portable-udp.ts';
import { limiterMemory, type SourceLimit } from './source-limiter.ts';
import type { StunLogger } from './stun-error.ts';
import { StunError } from './stun-error.ts';
import {
  type TcpLimits,
  type TcpMetrics,
  TcpService,
  type TcpServiceMetrics,
} from './tcp-service.ts';
import type { UdpMetrics, UdpService, UdpSocket, UdpTransport } from './udp-service.ts';

/** High enough for many clients behind one address that start at once, too low for a flood. */
export const STUN_LIMITS: SourceLimit = {
  answersPerSecond: 200,
  burst: 800,
  sourcesMax: 65_536,
};

const ALL_ADDRESSES: readonly string[] = ['0.0.0.0', '::'];
/** Limit of the different warnings that one server logs. */
const WARNINGS_MAX = 64;

export interface StunServerOptions {
  /** The port, which is the same on every address. 0: the system chooses one. */
  readonly port: number;
  /** IP addresses to listen on. Default: all IPv4 and IPv6 addresses. */
  readonly addresses?: readonly string[];
  /** Also answer over TCP on the same port. Default: false. */
  readonly tcp?: boolean;
  /**
   * The port is shared with other processes that set this too; by default it is not. The kernel assigns each client to
   * one process, even if that process hangs.
   */
  readonly sharePort?: boolean;
  /** A second UDP port, for NAT behaviour discovery (RFC 5780). Requires exactly two addresses of one family. */
  readonly alternatePort?: number;
  /** Receive and send datagrams in batches if this machine supports it. Default: true. */
  readonly batched?: boolean;
  readonly limits?: Partial<SourceLimit>;
  readonly tcpLimits?: Partial<TcpLimits>;
  readonly logger?: StunLogger;
}

/** Counts since the start. The sum of `outcomes` is the number of datagrams and TCP messages received. */
export interface StunMetrics extends UdpMetrics {
  readonly tcp: TcpMetrics;
}

export interface StunServer {
  readonly port: number;
  /** The addresses that the server listens on. Without `::` if this machine has no IPv6. */
  readonly addresses: readonly string[];
  /** Whether datagrams are received and sent in batches. */
  readonly batched: boolean;
  metrics(): StunMetrics;
  close(): Promise<void>;
}

/** Starts the server. Throws a StunError if an address or port cannot be bound. */
export async function startStunServer(
  options: StunServerOptions,
  openBatched = openBatchedUdp,
): Promise<StunServer> {
  const { addresses = ALL_ADDRESSES, alternatePort, batched = true, logger } = options;
  if (alternatePort !== undefined && !isPair(addresses)) {
    throw new StunError('STUN_DISCOVERY_ADDRESSES', addresses.join(', '));
  }
  const transport = batched ? openBatched(logger) : undefined;
  if (transport === undefined) return start(portableUdp(), options);
  try {
    return await start(transport, options);
  } catch (error) {
    // A StunError is about an address or port and would happen without batches too. Any other error means that the thread
    // for batches did not start.
    if (error instanceof StunError) throw error;
    warnWithoutBatches(logger, error);
    return start(portableUdp(), options);
  }
}

async function start<S extends UdpSocket>(
  transport: UdpTransport<S>,
  options: StunServerOptions,
): Promise<StunServer> {
  const { port, addresses = ALL_ADDRESSES, tcp = false, sharePort = false } = options;
  const logger = logOnce(options.logger);
  const bindOptions = { port, addresses, tcp, sharePort, logger };
  const bound = await bindSockets(transport, bindOptions);
  const udp = [...bound.udp];
  try {
    const { alternatePort } = options;
    const natDiscovery = alternatePort !== undefined;
    if (natDiscovery) {
      udp.push(
        ...(await bindSockets(transport, { ...bindOptions, port: alternatePort, tcp: false })).udp,
      );
    }
    const limit = { ...STUN_LIMITS, ...options.limits };
    const shared = {
      natDiscovery,
      limit,
      limiterMemory: limiterMemory(limit),
      logger,
    };
    const udpService = await transport.serve(udp, shared);
    const tcpService = new TcpService(bound.tcp, shared, options.tcpLimits);
    return {
      port: udp[0]?.port ?? 0,
      addresses: [...new Set(udp.map(({ address }) => address))],
      batched: transport.batched,
      metrics: () => metricsOf(udpService.metrics(), tcpService.metrics()),
      close: closeOnce(udpService, tcpService),
    };
  } catch (error) {
    await closeSockets({ udp, tcp: bound.tcp });
    throw error;
  }
}

function isPair(addresses: readonly string[]): boolean {
  const [first = '', second = ''] = addresses;
  return addresses.length === 2 && isIP(first) !== 0 && isIP(first) === isIP(second);
}

/** Logs each warning once, since UDP and TCP report the same ones. */
function logOnce(logger: StunLogger | undefined): StunLogger {
  const logged = new Set<string>();
  return {
    warn(fields, message) {
      const key = JSON.stringify([fields, message]);
      if (logged.has(key) || logged.size === WARNINGS_MAX) return;
      logged.add(key);
      logger?.warn(fields, message);
    },
  };
}

function metricsOf(udp: UdpMetrics, { outcomes, named, ...tcp }: TcpServiceMetrics): StunMetrics {
  return {
    outcomes: sumOf(udp.outcomes, outcomes),
    named: sumOf(udp.named, named),
    sendDropped: udp.sendDropped,
    socketErrors: udp.socketErrors + tcp.listenErrors,
    tcp: { open: tcp.open, accepted: tcp.accepted, refused: tcp.refused, cutOff: tcp.cutOff },
  };
}

function sumOf<K extends string>(a: Readonly<Record<K, number>>, b: Readonly<Record<K, number>>) {
  const sum = { ...a } as Record<K, number>;
  for (const key of Object.keys(sum) as K[]) sum[key] += b[key];
  return sum;
}

function closeOnce(udp: UdpService, tcp: TcpService): () => Promise<void> {
  let closed: Promise<unknown> | undefined;
  return async () => {
    closed ??= Promise.all([udp.close(), tcp.close()]);
    await closed;
  };
}
