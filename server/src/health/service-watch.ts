// Asks again and again what clients are told to use: the front door with its certificate, STUN servers and relays.

import { createConnection } from 'node:net';
import { probeStun } from '@rockpool/stun';
import type { Config } from '../config.ts';
import type { ServiceHealth } from '../observability/service-health.ts';
import {
  askFrontDoor,
  askPlainFrontDoor,
  type FrontDoorAnswer,
  placesOf,
} from './ask-front-door.ts';
import type { NetworkView } from './network-view.ts';

const CHECK_EVERY_MS = 15_000;
const CONNECT_TIMEOUT_MS = 3_000;
/** Automatic renewal comes when a third of a certificate's life is left. One that is renewed by hand gets three weeks' notice. */
const LIFE_LEFT_MIN = 0.2;
const NOTICE_MAX_MS = 21 * 24 * 3600 * 1000;
const SERVER_URL = /^(stun|turns?):\[?(.+?)\]?:(\d+)(?:\?transport=(\w+))?$/;

type State = ServiceHealth['state'];
type Certificate = FrontDoorAnswer['certificate'];
type Settings = { readonly config: Pick<Config, 'publicOrigin' | 'stun' | 'stunUrls' | 'turn'> };

export class ServiceWatch {
  readonly #settings: Settings;
  readonly #clusterId: string;
  readonly #network: NetworkView;
  /** URLs of the settings that have answered at a public address since the start. */
  readonly #reached = new Set<string>();
  #found: readonly ServiceHealth[] = [];

  constructor(settings: Settings, clusterId: string, network: NetworkView) {
    this.#settings = settings;
    this.#clusterId = clusterId;
    this.#network = network;
  }

  /** Those of the settings in force, as the last check found them. */
  get services(): readonly ServiceHealth[] {
    const { publicOrigin, stunUrls, turn } = this.#settings.config;
    const of = (kind: ServiceHealth['kind'], urls: readonly string[]) =>
      [...new Set(urls)].map((url): ServiceHealth => {
        const found = this.#found.find((each) => each.kind === kind && each.url === url);
        return found ?? { kind, url, state: 'unknown' };
      });
    // An origin without HTTPS is a trial on localhost, which needs no front door.
    const secure = publicOrigin.startsWith('https:') ? [publicOrigin] : [];
    return [
      ...of('front-door', this.#network.frontDoor ? [publicOrigin] : secure),
      ...of('certificate', secure),
      ...of('stun', stunUrls),
      ...of('relay', turn.urls),
    ];
  }

  /** Returns a function that stops. */
  start(failed: (error: unknown) => void): () => void {
    let timer: NodeJS.Timeout | undefined;
    let isStopped = false;
    const round = async () => {
      await this.check().catch((error) => {
        this.#found = [];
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
      if (kind === 'front-door') return this.#checkFrontDoor(url);
      return kind === 'certificate' ? [] : [{ kind, url, state: await this.#checkServer(url) }];
    });
    this.#found = (await Promise.all(checks)).flat();
  }

  async #checkFrontDoor(url: string): Promise<readonly ServiceHealth[]> {
    const { hostname } = new URL(url);
    const places = placesOf(url, await this.#network.addressesOf(hostname));
    const [inner, answers] = await Promise.all([
      this.#askInnerDoor(hostname),
      Promise.all(places.map((place) => askFrontDoor(place))),
    ]);
    // From inside, a router may show a page and a certificate of its own.
    const ofNodes = answers.flatMap((answer) => (answer?.clusterId ? [answer] : []));
    const outer = ofNodes.some(({ clusterId }) => clusterId !== this.#clusterId)
      ? 'down'
      : this.#judge(
          url,
          ofNodes.length > 0,
          places.map(({ address }) => address),
        );
    const certificates = [inner, ...ofNodes].flatMap((answer) => answer?.certificate ?? []);
    return [
      { kind: 'front-door', url, state: outer === 'down' ? outer : (inner?.state ?? outer) },
      { kind: 'certificate', url, ...judgeCertificates(certificates, Date.now()) },
    ];
  }

  async #askInnerDoor(
    hostname: string,
  ): Promise<{ readonly state: State; readonly certificate?: Certificate } | undefined> {
    const door = this.#network.frontDoor;
    if (door === undefined) return undefined;
    const isPlain = door.protocol === 'http:';
    const place = {
      address: door.hostname,
      port: Number(door.port || (isPlain ? 80 : 443)),
      hostname,
    };
    const answer = await (isPlain ? askPlainFrontDoor(place) : askFrontDoor(place));
    // During an upgrade it may lead to a node of the first release, which does not know the question.
    const isUp = answer?.clusterId === this.#clusterId || answer?.status === 404;
    return { ...answer, state: isUp ? 'up' : 'down' };
  }

  async #checkServer(url: string): Promise<State> {
    const [, scheme, host = '', digits, transport] = SERVER_URL.exec(url.toLowerCase()) ?? [];
    const port = Number(digits);
    const { stun, publicOrigin } = this.#settings.config;
    const ownHosts = [new URL(publicOrigin).hostname, ...stun.addresses];
    // That server is part of this process, and a question would be counted as a client's.
    if (scheme === 'stun' && port === stun.port && ownHosts.includes(host)) return 'up';
    const ask = scheme === 'turns' || transport === 'tcp' ? acceptsTcp : answersStun;
    const machine = this.#network.machineOf(host);
    if (machine !== undefined) return (await ask(machine, port)) ? 'up' : 'down';
    const addresses = await this.#network.addressesOf(host);
    const answers = await Promise.all(addresses.map((address) => ask(address, port)));
    return this.#judge(url, answers.includes(true), addresses);
  }

  /** Silence is a fault only where this node is known to have a way. */
  #judge(url: string, hasAnswered: boolean, addresses: readonly string[]): State {
    if (hasAnswered) {
      this.#reached.add(url);
      return 'up';
    }
    return this.#reached.has(url) || addresses.some(this.#network.isLocal) ? 'down' : 'unknown';
  }
}

/** The issuer is not judged: people's devices may trust a private authority that this node does not know. */
function judgeCertificates(
  certificates: readonly Certificate[],
  nowMs: number,
): Pick<ServiceHealth, 'state' | 'endMs'> {
  if (certificates.length === 0) return { state: 'unknown' };
  if (certificates.some(({ refusal }) => refusal === 'ERR_TLS_CERT_ALTNAME_INVALID'))
    return { state: 'down' };
  const isOverdue = ({ fromMs, toMs }: Certificate) =>
    toMs - nowMs < Math.min(LIFE_LEFT_MIN * (toMs - fromMs), NOTICE_MAX_MS);
  const endMs = Math.min(...certificates.map(({ toMs }) => toMs));
  return { state: certificates.some(isOverdue) ? 'down' : 'up', endMs };
}

/** A TURN server answers too, if only by asking for credentials. */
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
