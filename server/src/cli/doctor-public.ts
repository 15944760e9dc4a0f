// Checks the public host name as a client meets it: its addresses, certificate and clock at each of them, and STUN by UDP.

import { lookup } from 'node:dns/promises';
import { request } from 'node:http';
import { connect, type TLSSocket } from 'node:tls';
import { probeStun } from '@rockpool/stun';
import type { Finding } from '../findings/finding.ts';
import { durationOf } from '../phrases.ts';

const TIMEOUT_MS = 5_000;
/** Nodes tolerate 5 s, and the Date header has whole seconds. */
const CLOCK_OFF_MAX_MS = 6_000;
const ADDRESSES_MAX = 16;
const DAY_MS = 24 * 3600 * 1000;
/** Certificates are renewed when a third of their life is left. */
const LIFE_LEFT_MIN = 0.2;

export interface PublicService {
  readonly origin: string;
  /** stun:HOST:PORT */
  readonly stunUrls: readonly string[];
}

export interface Surroundings {
  /** A container may have no way to the public name. Then it says nothing about the name if nothing can be reached. */
  readonly isIsolated: boolean;
  /** By default from DNS. */
  readonly addressesOf?: (host: string) => Promise<readonly string[]>;
  /** Certificates of authorities, instead of those of this system. */
  readonly ca?: string;
}

export async function publicFindings(
  service: PublicService,
  { isIsolated, ca, addressesOf = addressesByDns }: Surroundings,
): Promise<readonly Finding[]> {
  const { hostname } = new URL(service.origin);
  const addresses = await addressesOf(hostname).catch(() => []);
  const findings =
    addresses.length === 0
      ? [noAddress(hostname)]
      : await findingsAt({ ...service, addresses: addresses.slice(0, ADDRESSES_MAX) }, ca);
  const isReached = findings.some(({ check, tone }) => check !== 'address' && tone === 'good');
  return isIsolated && !isReached ? [notFromHere(hostname)] : findings;
}

async function findingsAt(
  { origin, stunUrls, addresses }: PublicService & { readonly addresses: readonly string[] },
  ca: string | undefined,
): Promise<readonly Finding[]> {
  const { protocol, hostname, port } = new URL(origin);
  const servers = stunUrls.flatMap((url) => stunServers(url, hostname, addresses));
  const checks = [
    ...(protocol === 'https:' ? addresses : []).map((address) => {
      return frontDoorAt({ address, port: Number(port || 443), hostname }, ca);
    }),
    ...servers.map(stunAnswer),
  ];
  const words = `${hostname} leads to ${addresses.join(' and ')}`;
  return [{ check: 'address', tone: 'good', words }, ...(await Promise.all(checks)).flat()];
}

async function addressesByDns(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true })).map(({ address }) => address);
}

function notFromHere(host: string): Finding {
  return {
    check: 'public',
    tone: 'unknown',
    words: `DNS, certificate and STUN cannot be checked from here: nothing at ${host} can be reached`,
    remedy: `Check them on the machine’s own network: docker compose exec stun rockpool doctor --host ${host}`,
  };
}

function noAddress(host: string): Finding {
  const remedy = 'Give the name an A or AAAA record with the address of each machine.';
  return { check: 'address', tone: 'bad', words: `${host} has no address`, remedy };
}

interface Place {
  readonly address: string;
  readonly port: number;
  readonly hostname: string;
}

async function frontDoorAt(place: Place, ca: string | undefined): Promise<readonly Finding[]> {
  const at = `${place.address} port ${place.port}`;
  const socket = await openTls(place, ca).catch(() => undefined);
  if (socket === undefined) {
    const remedy =
      'Start the front door, open the port, or remove the address from DNS. Some routers block this way from inside only.';
    return [{ check: 'certificate', tone: 'bad', words: `no HTTPS at ${at}`, remedy }];
  }
  const findings = [certificateOf(socket, at), ...(await wrongClock(socket, place))];
  socket.destroy();
  return findings;
}

/** Agreement is no finding, because this may be the same machine. */
async function wrongClock(
  socket: TLSSocket,
  { hostname, address }: Place,
): Promise<readonly Finding[]> {
  const askedMs = Date.now();
  const date = await new Promise<string | undefined>((resolve) => {
    const asked = { method: 'HEAD', path: '/livez', headers: { host: hostname } };
    request({ ...asked, createConnection: () => socket, signal: AbortSignal.timeout(TIMEOUT_MS) })
      .on('response', ({ headers }) => resolve(headers.date))
      .on('error', () => resolve(undefined))
      .end();
  });
  const theirsMs = Date.parse(date ?? '');
  const offMs = Math.max(askedMs - theirsMs, theirsMs - Date.now());
  if (Number.isNaN(offMs) || offMs <= CLOCK_OFF_MAX_MS) return [];
  const words = `the clock at ${address} differs from that of this computer by ${durationOf(offMs)}`;
  const remedy = 'Let both set their clocks by NTP: timedatectl shows whether they do.';
  return [{ check: 'clock', tone: 'bad', words, remedy }];
}

function certificateOf(socket: TLSSocket, at: string): Finding {
  const check = 'certificate';
  const { valid_from: from, valid_to: to } = socket.getPeerCertificate();
  const reason = socket.authorized ? undefined : String(socket.authorizationError);
  const remedy = 'The log of the front door says why it gets no new certificate.';
  if (reason !== undefined) {
    return {
      check,
      tone: 'bad',
      words: `browsers refuse the certificate at ${at} (${reason})`,
      remedy,
    };
  }
  const leftMs = Date.parse(to) - Date.now();
  const isNearEnd = leftMs < LIFE_LEFT_MIN * (Date.parse(to) - Date.parse(from));
  const words = `the certificate at ${at} is valid for ${Math.floor(leftMs / DAY_MS)} more days`;
  return isNearEnd ? { check, tone: 'bad', words, remedy } : { check, tone: 'good', words };
}

function openTls({ address, port, hostname }: Place, ca: string | undefined): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: address,
      port,
      servername: hostname,
      // A certificate that browsers refuse is a finding, too.
      rejectUnauthorized: false,
      ...(ca === undefined ? {} : { ca }),
    });
    const fail = (error?: Error) => {
      socket.destroy();
      reject(error ?? new Error('no answer'));
    };
    const timer = setTimeout(fail, TIMEOUT_MS);
    socket.once('close', () => clearTimeout(timer));
    socket.once('error', fail);
    socket.once('secureConnect', () => {
      clearTimeout(timer);
      resolve(socket);
    });
  });
}

interface StunPlace {
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

/** Every address of the public name has to answer; of other servers one is enough. */
function stunServers(
  url: string,
  hostname: string,
  addresses: readonly string[],
): readonly StunPlace[] {
  const [, host = '', port] = /^stun:(.+):(\d+)$/.exec(url) ?? [];
  const hosts = host === hostname ? addresses : [host];
  return hosts.map((each) => ({ url, host: each, port: Number(port) }));
}

async function stunAnswer({ url, host, port }: StunPlace): Promise<Finding> {
  const answer = await probeStun({ host, port });
  const at = url.includes(host) ? url : `${url} at ${host}`;
  if (answer.ok) return { check: 'stun', tone: 'good', words: `${at} answers by UDP` };
  const remedy = `Start the STUN server, and let UDP through to port ${port}.`;
  return { check: 'stun', tone: 'bad', words: `${at} does not answer by UDP`, remedy };
}
