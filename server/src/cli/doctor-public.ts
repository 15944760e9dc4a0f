// Checks the public host name as a client sees it: its addresses; the certificate, clock and cluster at each address;
// STUN over UDP; and the other names that its nodes serve.

import { probeStun } from '@rockpool/stun';
import type { Finding } from '../findings/finding.ts';
import {
  askReverseProxy,
  type Place,
  placesOf,
  type ReverseProxyAnswer,
} from '../health/ask-reverse-proxy.ts';
import { addressesByDns } from '../neighbours/other-machines.ts';
import { durationOf } from '../phrases.ts';
import { mailboxFindings } from './doctor-mailbox.ts';

/** Nodes tolerate a clock difference of 5 s, and one more second is allowed because the Date header has whole seconds. */
const CLOCK_OFF_MAX_MS = 6_000;
const ADDRESSES_MAX = 16;
const OTHER_NAMES_MAX = 16;
const DAY_MS = 24 * 3600 * 1000;
/** Certificates are renewed when a third of their life is left, so less than this fraction means that renewal is overdue. */
const REMAINING_LIFE_MIN = 0.2;

export interface PublicService {
  readonly origin: string;
  /** Each URL has the form stun:HOST:PORT. */
  readonly stunUrls: readonly string[];
}

export interface Surroundings {
  /**
   * The check runs in a container, which may have no route to the public name. If nothing can be reached from there,
   * the name is not reported as broken.
   */
  readonly isIsolated: boolean;
  /** Resolves a host name to its addresses. The default uses DNS. */
  readonly addressesOf?: (host: string) => Promise<readonly string[]>;
  /** These CA certificates are trusted instead of the system's certificates. */
  readonly ca?: string;
}

export async function publicFindings(
  service: PublicService,
  surroundings: Surroundings,
): Promise<readonly Finding[]> {
  const { findings, origins, trusted } = await checkName(service, surroundings);
  const isReached = findings.some(({ check, tone }) => check !== 'address' && tone === 'good');
  if (surroundings.isIsolated && !isReached) return [cannotCheckFinding(service)];
  const others = [...new Set(origins)].filter((origin) => origin !== service.origin);
  const ofOthers = others.slice(0, OTHER_NAMES_MAX).map(async (origin) => {
    const { findings } = await checkName({ origin, stunUrls: [] }, surroundings);
    return findings.map((each) => ({ ...each, words: `also served as ${origin}: ${each.words}` }));
  });
  const more = await Promise.all([...ofOthers, mailboxFindings(trusted, surroundings.ca)]);
  return [...findings, ...more.flat()];
}

interface NameCheck {
  readonly findings: readonly Finding[];
  /** All origins that the nodes at this name serve, including those of former host names. */
  readonly origins: readonly string[];
  /** The addresses at which browsers accept the certificate. */
  readonly trusted: readonly Place[];
}

async function checkName(
  { origin, stunUrls }: PublicService,
  { ca, addressesOf = addressesByDns }: Surroundings,
): Promise<NameCheck> {
  const { hostname } = new URL(origin);
  const addresses = (await addressesOf(hostname).catch(() => [])).slice(0, ADDRESSES_MAX);
  if (addresses.length === 0) return { findings: [noAddress(hostname)], origins: [], trusted: [] };
  const places = placesOf(origin, addresses);
  const [asked, stun] = await Promise.all([
    Promise.all(places.map((place) => askReverseProxy(place, ca))),
    Promise.all(stunUrls.flatMap((url) => stunServers(url, hostname, addresses)).map(stunAnswer)),
  ]);
  const answers = asked.filter((answer) => answer !== undefined);
  return {
    findings: [
      { check: 'address', tone: 'good', words: `${hostname} leads to ${addresses.join(' and ')}` },
      ...places.flatMap((place, at) => reverseProxyFindings(place, asked[at])),
      ...disagreements(answers),
      ...stun,
    ],
    origins: answers.flatMap(({ certificate, origins }) => (certificate.refusal ? [] : origins)),
    trusted: answers.flatMap(({ certificate, place }) => (certificate.refusal ? [] : place)),
  };
}

export function usualStunUrl(host: string): string {
  return `stun:${host}:3478`;
}

/** Returns the command that checks this service from another computer. */
export function commandFor({ origin, stunUrls }: PublicService): string {
  const { hostname } = new URL(origin);
  const stun = stunUrls.join() || 'none';
  return `rockpool doctor --host ${hostname}${stun === usualStunUrl(hostname) ? '' : ` --stun ${stun}`}`;
}

function cannotCheckFinding(service: PublicService): Finding {
  const host = new URL(service.origin).hostname;
  return {
    check: 'public',
    tone: 'unknown',
    words: `DNS, certificate and STUN cannot be checked from here: nothing at ${host} can be reached`,
    remedy: `Check them on the machine’s own network: docker compose exec stun ${commandFor(service)}`,
  };
}

function noAddress(host: string): Finding {
  const remedy = 'Give the name an A or AAAA record with the address of each machine.';
  return { check: 'address', tone: 'bad', words: `${host} has no address`, remedy };
}

function reverseProxyFindings(
  place: Place,
  answer: ReverseProxyAnswer | undefined,
): readonly Finding[] {
  const at = `${place.address} port ${place.port}`;
  if (answer !== undefined) return [certificateOf(answer, at), ...wrongClock(answer)];
  const remedy =
    'Start the reverse proxy, open the port, or remove the address from DNS. Some routers block this way from inside only.';
  return [{ check: 'certificate', tone: 'bad', words: `no HTTPS at ${at}`, remedy }];
}

/** Compares the server's clock with the local one. A match is not reported, because both may be the same clock. */
function wrongClock({ place, clockOffMs }: ReverseProxyAnswer): readonly Finding[] {
  if (Number.isNaN(clockOffMs) || clockOffMs <= CLOCK_OFF_MAX_MS) return [];
  const words = `the clock at ${place.address} differs from that of this computer by ${durationOf(clockOffMs)}`;
  const remedy = 'Let both set their clocks by NTP: timedatectl shows whether they do.';
  return [{ check: 'clock', tone: 'bad', words, remedy }];
}

function certificateOf({ certificate }: ReverseProxyAnswer, at: string): Finding {
  const check = 'certificate';
  const { fromMs, toMs, refusal } = certificate;
  const remedy =
    'The log of the reverse proxy says why it gets no new certificate. If you provide it yourself, renew its files.';
  if (refusal !== undefined) {
    const words = `browsers refuse the certificate at ${at} (${refusal})`;
    return { check, tone: 'bad', words, remedy };
  }
  const leftMs = toMs - Date.now();
  const isNearEnd = leftMs < REMAINING_LIFE_MIN * (toMs - fromMs);
  const words = `the certificate at ${at} is valid for ${Math.floor(leftMs / DAY_MS)} more days`;
  return isNearEnd ? { check, tone: 'bad', words, remedy } : { check, tone: 'good', words };
}

function disagreements(answers: readonly ReverseProxyAnswer[]): readonly Finding[] {
  const ofNodes = answers.filter(({ clusterId }) => clusterId !== undefined);
  const differing = (what: (answer: ReverseProxyAnswer) => string) => {
    if (new Set(ofNodes.map(what)).size < 2) return undefined;
    return ofNodes.map((answer) => `${answer.place.address} has ${what(answer)}`).join('; ');
  };
  const clusters = differing(({ clusterId }) => `cluster ${clusterId}`);
  if (clusters !== undefined) {
    const words = `different clusters answer at one name: ${clusters}`;
    const remedy =
      'Stop the machine on which rockpool accounts lacks your people, and add it anew (docs/operating/machines.md, "Lost data").';
    return [{ check: 'cluster', tone: 'bad', words, remedy }];
  }
  const names = differing(({ origins }) => origins.join(' and '));
  if (names === undefined) return [];
  const words = `the machines serve different names, so sign-ins can fail: ${names}`;
  const remedy = 'Give all of them the same ROCKPOOL_HOST and ROCKPOOL_FORMER_HOSTS.';
  return [{ check: 'passkeys', tone: 'bad', words, remedy }];
}

interface StunTarget {
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

/** If the STUN URL uses the public name, every address of that name must answer. For other servers, one address is enough. */
function stunServers(
  url: string,
  hostname: string,
  addresses: readonly string[],
): readonly StunTarget[] {
  const [, host = '', port] = /^stun:(.+):(\d+)$/.exec(url) ?? [];
  const hosts = host === hostname ? addresses : [host];
  return hosts.map((each) => ({ url, host: each, port: Number(port) }));
}

async function stunAnswer({ url, host, port }: StunTarget): Promise<Finding> {
  const answer = await probeStun({ host, port });
  const at = url.includes(host) ? url : `${url} at ${host}`;
  if (answer.ok) return { check: 'stun', tone: 'good', words: `${at} answers by UDP` };
  const remedy = `Start the STUN server, and let UDP through to port ${port}.`;
  return { check: 'stun', tone: 'bad', words: `${at} does not answer by UDP`, remedy };
}
