// Chooses the ports of the nodes on this machine. A node keeps its previous ports if they are free, so that bookmarks,
// scripts and firewall rules stay valid.

import { createServer, type Server } from 'node:net';
import { SHARES_UDP_PORTS } from '@rockpool/system/abilities';
import { OperatorFailure } from '../operator-errors.ts';
import { freeTcpPort, isTcpPortFree, isUdpPortFree, LOOPBACK } from './free-ports.ts';
import type { LocalNode } from './launcher-file.ts';

const STUN_PORT_FIRST = 3478;
/** At most this many STUN ports are tried. */
const STUN_PORTS_MAX = 200;
/** On Linux the nodes can share one STUN port, which then answers while at least one node runs. */
export const STUN_PORT_SHARED = SHARES_UDP_PORTS;

/** Chooses ports for the nodes named 1 to `count`, keeping the previous ports if they are still free. */
export async function choosePorts(
  count: number,
  former: readonly LocalNode[],
): Promise<readonly LocalNode[]> {
  const taken = new Set<number>();
  const nodes: LocalNode[] = [];
  const sharedStunPort = STUN_PORT_SHARED ? await stunPort(taken) : undefined;
  for (let number = 1; number <= count; number += 1) {
    const name = String(number);
    const last = former.find((node) => node.name === name);
    nodes.push({
      name,
      httpPort: await tcpPort(last?.httpPort, taken),
      peerPort: await tcpPort(last?.peerPort, taken),
      metricsPort: await tcpPort(last?.metricsPort, taken),
      stunPort: sharedStunPort ?? (await stunPort(taken)),
    });
  }
  return nodes;
}

async function tcpPort(wanted: number | undefined, taken: Set<number>): Promise<number> {
  const keep =
    wanted !== undefined && !taken.has(wanted) && (await isTcpPortFree(wanted, LOOPBACK));
  const port = keep ? wanted : await freeTcpPort();
  taken.add(port);
  return port;
}

async function stunPort(taken: Set<number>): Promise<number> {
  for (let port = STUN_PORT_FIRST; port < STUN_PORT_FIRST + STUN_PORTS_MAX; port += 1) {
    // The port is reserved before it is tested. The test briefly binds the UDP port, which could make another
    // launcher's node fail to start if the port belongs to that node.
    const holder = taken.has(port) ? undefined : await reserve(port);
    if (holder !== undefined && (await isUdpPortFree(port))) {
      taken.add(port);
      return port;
    }
    holder?.close();
  }
  throw new OperatorFailure(
    'LAUNCHER_NO_STUN_PORT',
    `None of the UDP ports ${STUN_PORT_FIRST} to ${STUN_PORT_FIRST + STUN_PORTS_MAX - 1} is free for STUN.`,
  );
}

/**
 * Reserves a STUN port for as long as this process runs, by listening on the TCP port of the same number. While a
 * killed node is down its UDP port is free, and another launcher would otherwise choose that port, although clients
 * still use it.
 */
function reserve(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const holder = createServer((socket) => socket.destroy());
    holder.once('error', () => resolve(undefined));
    holder.listen({ port, host: LOOPBACK, exclusive: true }, () => resolve(holder));
    holder.unref();
  });
}
