// Asks one address of the public host name which cluster and origins it serves. The request contains no secret, so any
// certificate is accepted.

import { request } from 'node:http';
import { createConnection, type Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { CLUSTER_HEADER, ORIGINS_PATH } from '../http/origins-route.ts';

const TIMEOUT_MS = 5_000;
const ANSWER_CHARACTERS_MAX = 8_192;

export interface Place {
  readonly address: string;
  readonly port: number;
  readonly hostname: string;
}

export interface ReverseProxyAnswer {
  readonly place: Place;
  /** `refusal` is the reason why browsers would refuse the certificate. */
  readonly certificate: {
    readonly fromMs: number;
    readonly toMs: number;
    readonly refusal: string | undefined;
  };
  /** A lower bound on the difference between the server's clock and this machine's clock, or NaN if the response has no date. */
  readonly clockOffMs: number;
  /** The id is undefined if no node answers behind the proxy. */
  readonly clusterId: string | undefined;
  /** The public origin comes first. */
  readonly origins: readonly string[];
}

/** Resolves to undefined if the address does not serve HTTPS. `ca` has CA certificates to trust instead of the system's. */
export async function askReverseProxy(
  place: Place,
  ca?: string,
): Promise<ReverseProxyAnswer | undefined> {
  const socket = await openTls(place, ca);
  if (socket === undefined) return undefined;
  const { valid_from: from, valid_to: to } = socket.getPeerCertificate();
  const refusal = socket.authorized ? undefined : String(socket.authorizationError);
  const askedMs = Date.now();
  const { date = '', cluster = '', body = '' } = await getOrigins(socket, place.hostname);
  socket.destroy();
  return {
    place,
    certificate: { fromMs: Date.parse(from), toMs: Date.parse(to), refusal },
    clockOffMs: Math.max(askedMs - Date.parse(date), Date.parse(date) - Date.now()),
    clusterId: clusterIdIn(cluster),
    origins: originsIn(body),
  };
}

/** Uses plain HTTP, for a reverse proxy behind another proxy that terminates TLS. */
export async function askReverseProxyOverHttp({
  address,
  port,
  hostname,
}: Place): Promise<Pick<ReverseProxyAnswer, 'clusterId'>> {
  const socket = createConnection(port, address);
  const { cluster = '' } = await getOrigins(socket, hostname);
  socket.destroy();
  return { clusterId: clusterIdIn(cluster) };
}

function clusterIdIn(header: string): string | undefined {
  return /^[0-9a-f]{32}$/.test(header) ? header : undefined;
}

function originsIn(body: string): readonly string[] {
  try {
    return JSON.parse(body).origins.map((origin: string) => new URL(origin).origin);
  } catch {
    return [];
  }
}

function getOrigins(
  socket: Socket,
  host: string,
): Promise<{ date?: string; cluster?: string; body?: string }> {
  return new Promise((resolve) => {
    const asked = { path: ORIGINS_PATH, headers: { host }, createConnection: () => socket };
    request({ ...asked, signal: AbortSignal.timeout(TIMEOUT_MS) })
      .on('response', (response) => {
        const { date = '', [CLUSTER_HEADER]: cluster } = response.headers;
        let body = '';
        response.setEncoding('utf8');
        response.on('data', (chunk: string) => {
          body += chunk;
          if (body.length > ANSWER_CHARACTERS_MAX) response.destroy();
        });
        response.on('close', () => resolve({ date, cluster: String(cluster), body }));
      })
      .on('error', () => resolve({}))
      .end();
  });
}

function openTls({ address, port, hostname }: Place, ca?: string): Promise<TLSSocket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({
      host: address,
      port,
      servername: hostname,
      rejectUnauthorized: false,
      ...(ca === undefined ? {} : { ca }),
    });
    const fail = () => {
      socket.destroy();
      resolve(undefined);
    };
    const timer = setTimeout(fail, TIMEOUT_MS);
    socket.once('close', () => clearTimeout(timer));
    socket.on('error', fail);
    socket.once('secureConnect', () => {
      clearTimeout(timer);
      resolve(socket);
    });
  });
}

export function placesOf(origin: string, addresses: readonly string[]): readonly Place[] {
  const { protocol, hostname, port } = new URL(origin);
  if (protocol !== 'https:') return [];
  return addresses.map((address) => ({ address, port: Number(port || 443), hostname }));
}
