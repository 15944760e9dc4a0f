// Periodically checks the services that clients are told to use: the reverse proxy with its certificate, STUN servers,
// relays and the mailbox.

import { get as getPlain, type IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { createConnection, isIPv4 } from 'node:net';
import { MAILBOX_PATH } from '@rockpool/protocol/mailbox';
import { probeStun } from '@rockpool/stun';
import type { Config } from '../config.ts';
import {
  ERROR_HEADER,
  INSTANCE_HEADER,
  readHealthHeader,
  type ServiceHealth,
} from '../observability/service-health.ts';
import {
  askReverseProxy,
  askReverseProxyOverHttp,
  type Place,
  placesOf,
  type ReverseProxyAnswer,
} from './ask-reverse-proxy.ts';
import type { NetworkView } from './network-view.ts';

const CHECK_EVERY_MS = 15_000;
const MAILBOX_TIMEOUT_MS = 5_000;
const CONNECT_TIMEOUT_MS = 3_000;
/**
 * Automatic renewal happens when a third of a certificate's life is left, so less than this fraction means that renewal
 * is overdue. A long-lived certificate that is renewed by hand gets three weeks' notice.
 */
const REMAINING_LIFE_MIN = 0.2;
const NOTICE_MAX_MS = 21 * 24 * 3600 * 1000;
const SERVER_URL = /^(stun|turns?):\[?(.+?)\]?:(\d+)(?:\?transport=(\w+))?$/;

type State = ServiceHealth['state'];
type Verdict = Pick<ServiceHealth, 'state' | 'silent'>;
type ProxyAddress = Place & { readonly isPlain?: boolean };
type Certificate = ReverseProxyAnswer['certificate'];
type Settings = { readonly config: Pick<Config, 'publicOrigin' | 'stun' | 'stunUrls' | 'turn'> };

export class ServiceWatch {
  readonly #settings: Settings;
  readonly #clusterId: string;
  readonly #network: NetworkView;
  /**
   * The services that have answered since this node started, which proves that a route to them exists. Each answer adds
   * two keys: the URL alone, and the URL followed by the IP address that answered.
   */
  readonly #everAnswered = new Set<string>();
  readonly #mailboxes: () => readonly ServiceHealth[];
  #lastResults: readonly ServiceHealth[] = [];

  /**
   * `mailboxes` returns the mailboxes that send heartbeats. A single mailbox sends no heartbeats, and is checked
   * through the reverse proxy.
   */
  constructor(
    settings: Settings,
    clusterId: string,
    network: NetworkView,
    mailboxes: () => readonly ServiceHealth[] = () => [],
  ) {
    this.#mailboxes = mailboxes;
    this.#settings = settings;
    this.#clusterId = clusterId;
    this.#network = network;
  }

  /** Returns the services of the current settings, in the state that the last check found. */
  get services(): readonly ServiceHealth[] {
    const { publicOrigin, stunUrls, turn } = this.#settings.config;
    const of = (kind: ServiceHealth['kind'], urls: readonly string[]) =>
      [...new Set(urls)].map((url): ServiceHealth => {
        const found = this.#lastResults.find((each) => each.kind === kind && each.url === url);
        return found ?? { kind, url, state: 'unknown' };
      });
    // An origin without HTTPS is a test setup on localhost, which needs no reverse proxy.
    const secure = publicOrigin.startsWith('https:') ? [publicOrigin] : [];
    const mailboxes = this.#mailboxes();
    return [
      ...of('front-door', this.#network.reverseProxy ? [publicOrigin] : secure),
      ...of('certificate', secure),
      ...of('stun', stunUrls),
      ...of('relay', turn.urls),
      ...(mailboxes.length > 0
        ? mailboxes
        : this.#lastResults.filter(({ kind }) => kind === 'mailbox')),
    ];
  }

  /** Returns true if this address of a STUN server or relay is known to be dead. */
  readonly isSilent = (url: string, address: string): boolean =>
    this.#lastResults.some((found) => found.url === url && found.silent?.includes(address));

  /** Returns a function that stops the checks. */
  start(failed: (error: unknown) => void): () => void {
    let timer: NodeJS.Timeout | undefined;
    let isStopped = false;
    const round = async () => {
      await this.check().catch((error) => {
        this.#lastResults = [];
        failed(error);
      });
      if (!isStopped) timer = setTimeout(round, CHECK_EVERY_MS).unref();
    };
    void round();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  }

  async check(): Promise<void> {
    const checks = this.services.map(async ({ kind, url }) => {
      if (kind === 'front-door') return this.#checkReverseProxy(url);
      if (kind !== 'stun' && kind !== 'relay') return [];
      return [{ kind, url, ...(await this.#checkServer(url)) }];
    });
    this.#lastResults = (await Promise.all(checks)).flat();
  }

  async #checkReverseProxy(url: string): Promise<readonly ServiceHealth[]> {
    const { hostname } = new URL(url);
    const places = placesOf(url, await this.#network.addressesOf(hostname));
    const addresses = places.map(({ address }) => address);
    const [inner, answers] = await Promise.all([
      this.#askInnerProxy(hostname),
      Promise.all(places.map((place) => askReverseProxy(place))),
    ]);
    // Only answers from nodes count, because from inside the network a router may answer with its own page and
    // certificate.
    const ofNodes = answers.flatMap((answer) => (answer?.clusterId ? [answer] : []));
    const outer: Verdict = ofNodes.some(({ clusterId }) => clusterId !== this.#clusterId)
      ? { state: 'down' }
      : this.#judge(
          url,
          addresses,
          answers.map((answer) => answer?.clusterId !== undefined),
        );
    const certificates = [inner, ...ofNodes].flatMap((answer) => answer?.certificate ?? []);
    const proxy = inner?.state === 'up' ? inner.place : ofNodes[0]?.place;
    return [
      {
        kind: 'front-door',
        url,
        ...(outer.state === 'down' ? outer : { state: inner?.state ?? outer.state }),
      },
      { kind: 'certificate', url, ...judgeCertificates(certificates, Date.now()) },
      ...(proxy && this.#mailboxes().length === 0 ? await checkMailbox(url, proxy) : []),
    ];
  }

  async #askInnerProxy(
    hostname: string,
  ): Promise<
    | { readonly state: State; readonly place: ProxyAddress; readonly certificate?: Certificate }
    | undefined
  > {
    const proxy = this.#network.reverseProxy;
    if (proxy === undefined) return undefined;
    const isPlain = proxy.protocol === 'http:';
    const place = {
      address: proxy.hostname,
      port: Number(proxy.port || (isPlain ? 80 : 443)),
      hostname,
      isPlain,
    };
    const answer = await (isPlain ? askReverseProxyOverHttp(place) : askReverseProxy(place));
    const isUp = answer?.clusterId === this.#clusterId;
    return { ...answer, place, state: isUp ? 'up' : 'down' };
  }

  async #checkServer(url: string): Promise<Verdict> {
    const [, scheme, host = '', digits, transport] = SERVER_URL.exec(url.toLowerCase()) ?? [];
    const port = Number(digits);
    const { stun, publicOrigin } = this.#settings.config;
    const ownHosts = [new URL(publicOrigin).hostname, ...stun.addresses];
    const addresses = await this.#network.addressesOf(host);
    const hasMachines = addresses.filter(isIPv4).length > 1;
    const isInProcess = scheme === 'stun' && port === stun.port && ownHosts.includes(host);
    // The node's own STUN server is not probed, because a probe would be counted as a client's request.
    if (isInProcess && !hasMachines) return { state: 'up' };
    const ask = scheme === 'turns' || transport === 'tcp' ? acceptsTcp : answersStun;
    const machine = isInProcess ? undefined : this.#network.machineOf(host);
    if (machine !== undefined && !(await ask(machine, port))) return { state: 'down' };
    if (machine !== undefined && !hasMachines) return { state: 'up' };
    const answers = await Promise.all(addresses.map((address) => ask(address, port)));
    const verdict = this.#judge(url, addresses, answers);
    return verdict.state === 'unknown' && (isInProcess || machine) ? { state: 'up' } : verdict;
  }

  /** An address that does not answer counts as down only if this node is known to have a route to it. */
  #judge(url: string, addresses: readonly string[], answers: readonly boolean[]): Verdict {
    const living = addresses.filter((_, at) => answers[at]);
    if (living.length === 0) {
      const hasRoute = this.#everAnswered.has(url) || addresses.some(this.#network.isLocal);
      return { state: hasRoute ? 'down' : 'unknown' };
    }
    for (const address of living) this.#everAnswered.add(url).add(`${url} ${address}`);
    const silent = addresses.filter(
      (it, at) => !answers[at] && this.#everAnswered.has(`${url} ${it}`),
    );
    return silent.length > 0 ? { state: 'down', silent: silent.sort() } : { state: 'up' };
  }
}

/** Returns an empty list if the cluster has no mailbox. A node then answers instead, without the mailbox's header. */
async function checkMailbox(
  origin: string,
  proxy: ProxyAddress,
): Promise<readonly ServiceHealth[]> {
  const { address: host, port, hostname, isPlain } = proxy;
  const where = {
    host,
    port,
    path: MAILBOX_PATH,
    servername: hostname,
    headers: { host: hostname },
  };
  const signal = AbortSignal.timeout(MAILBOX_TIMEOUT_MS);
  // The request contains no secret, so any certificate is accepted.
  const options = { ...where, signal, agent: false, rejectUnauthorized: false };
  const answer = await new Promise<IncomingMessage | undefined>((resolve) => {
    (isPlain ? getPlain : get)(options, resolve).on('error', () => resolve(undefined));
  });
  answer?.destroy();
  const isUp = answer?.headers[INSTANCE_HEADER] !== undefined;
  if (!isUp && (answer?.statusCode ?? 502) < 500) return [];
  const health = readHealthHeader(answer?.headers[ERROR_HEADER]);
  return [{ kind: 'mailbox', url: origin + MAILBOX_PATH, state: isUp ? 'up' : 'down', ...health }];
}

/** The issuer is not checked, because people's devices may trust a private authority that this node does not know. */
function judgeCertificates(
  certificates: readonly Certificate[],
  nowMs: number,
): Pick<ServiceHealth, 'state' | 'endMs'> {
  if (certificates.length === 0) return { state: 'unknown' };
  if (certificates.some(({ refusal }) => refusal === 'ERR_TLS_CERT_ALTNAME_INVALID'))
    return { state: 'down' };
  const isOverdue = ({ fromMs, toMs }: Certificate) =>
    toMs - nowMs < Math.min(REMAINING_LIFE_MIN * (toMs - fromMs), NOTICE_MAX_MS);
  const endMs = Math.min(...certificates.map(({ toMs }) => toMs));
  return { state: certificates.some(isOverdue) ? 'down' : 'up', endMs };
}

/** A refusal counts as an answer, because a TURN server may answer only by asking for credentials. */
async function answersStun(host: string, port: number): Promise<boolean> {
  const answer = await probeStun({ host, port });
  return answer.ok || answer.code === 'STUN_REFUSED';
}

function acceptsTcp(host: string, port: number): Promise<boolean> {
  const socket = createConnection({ host, port, timeout: CONNECT_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true));
    socket.on('timeout', () => resolve(false));
    socket.on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}
