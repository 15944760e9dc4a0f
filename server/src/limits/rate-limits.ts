// Rate limits by client address and by device, in this node's memory. IPv6 addresses are cut to their /64 network, which one household or
// server gets, so that a client cannot use a new address for each request.

import { isIPv6 } from 'node:net';
import { RateLimiterMemory, RateLimiterRes } from 'rate-limiter-flexible';

interface Allowance {
  readonly points: number;
  readonly seconds: number;
}

/** GW-10 in docs/internals/protocol/server.md. They are high enough for a whole office behind one address. */
export const RATE_LIMITS = {
  /** WebSockets opened, by address. */
  sockets: { points: 240, seconds: 60 },
  /** Requests before a device is known (register, enrol, prove, recover, auth, rendezvous, offer), by address. */
  ceremonies: { points: 240, seconds: 60 },
  /** The same, by invite key: a leaked link cannot be used to fill the log. */
  invite: { points: 30, seconds: 60 },
  /** Accounts that no link or invite admits, by address: nothing removes them. */
  accounts: { points: 100, seconds: 3600 },
  /** Links for chains, by device. */
  statements: { points: 120, seconds: 60 },
  /** Reads of chains and pool lists, and watch lists, by device. */
  reads: { points: 1200, seconds: 60 },
  /** Signals, by device: ICE candidates of many peers at once come in bursts. */
  signals: { points: 3000, seconds: 60 },
  /** Invites to the cluster's always-on device, by user: each takes one of its few places. */
  anchorInvites: { points: 10, seconds: 3600 },
  /** Reports of failed connections, by user. */
  unconnected: { points: 12, seconds: 3600 },
  /** Signals of people with a link to a file, by address. A visit takes about ten. */
  visits: { points: 600, seconds: 60 },
  /** Codes of six digits that are tried, by address. */
  takeOvers: { points: 20, seconds: 60 },
  /** Sockets of apps, by address. Any page can open one, so they must not use up those of devices. */
  appSockets: { points: 240, seconds: 60 },
  /** What apps ask, by the member whose passes they have: entries into rooms, updates of chains, and signals. */
  appEntries: { points: 120, seconds: 60 },
  appReads: { points: 1200, seconds: 60 },
  appSignals: { points: 6000, seconds: 60 },
  /** Requests to /notify, by address. Behind one may be an office, or a cluster that uses `rockpool notify`. */
  notifyAddresses: { points: 3000, seconds: 60 },
  /** The same, by the device that signed. */
  notifyDevices: { points: 240, seconds: 60 },
  /** Pushes, by the browser that gets them. */
  pushes: { points: 60, seconds: 60 },
  /** Requests for the list of installers, by address. Each window of the app asks when it connects. */
  installerLists: { points: 240, seconds: 60 },
  /** Requests for an installer, by address. Each may cost tens of megabytes, and needs no account. */
  installerDownloads: { points: 100, seconds: 3600 },
  /** Requests to the mailbox, by address. */
  mailboxAddresses: { points: 10_000, seconds: 10 },
  /** The same, by the device in the ticket. That is enough to upload 400 MB a second. */
  mailboxDevices: { points: 2000, seconds: 10 },
} as const satisfies Readonly<Record<string, Allowance>>;

export type RateLimitName = keyof typeof RATE_LIMITS;
export type Allowances = Readonly<Record<RateLimitName, Allowance>>;

export class RateLimits {
  readonly #limiters: ReadonlyMap<RateLimitName, RateLimiterMemory>;
  /** By limit and key: until when `consumeWithoutWaiting` refuses. */
  readonly #refusedUntilMs = new Map<string, number>();

  constructor(allowances: Partial<Allowances> = {}) {
    const names = Object.keys(RATE_LIMITS) as RateLimitName[];
    this.#limiters = new Map(
      names.map((name) => {
        const { points, seconds: duration } = allowances[name] ?? RATE_LIMITS[name];
        return [name, new RateLimiterMemory({ keyPrefix: name, points, duration })];
      }),
    );
  }

  /** Undefined if the request is allowed, else the milliseconds to wait. */
  async consume(name: RateLimitName, key: string, points = 1): Promise<number | undefined> {
    try {
      await this.#limiters.get(name)?.consume(key, points);
      return undefined;
    } catch (refusal) {
      if (refusal instanceof RateLimiterRes) return Math.max(1, refusal.msBeforeNext);
      throw refusal;
    }
  }

  /** For requests that must stay in order. The limiter answers later, so those that arrive together with the last allowed one pass. */
  consumeWithoutWaiting(name: RateLimitName, key: string, points = 1): number | undefined {
    const id = `${name}/${key}`;
    const untilMs = this.#refusedUntilMs.get(id);
    if (untilMs !== undefined) return Math.max(1, Math.ceil(untilMs - performance.now()));
    const refuseWhenUsedUp = ({ remainingPoints, msBeforeNext }: RateLimiterRes) => {
      if (remainingPoints > 0 || this.#refusedUntilMs.has(id)) return;
      this.#refusedUntilMs.set(id, performance.now() + msBeforeNext);
      setTimeout(() => this.#refusedUntilMs.delete(id), msBeforeNext).unref();
    };
    this.#limiters.get(name)?.consume(key, points).then(refuseWhenUsedUp, refuseWhenUsedUp);
    return undefined;
  }
}

/** Some proxies append the port, which differs for each connection and must not count. */
const ADDRESS_WITH_PORT = /^(?:(\d+\.\d+\.\d+\.\d+)|\[([0-9a-f:.]+)\])(?::\d+)?$/i;

/** The key of a client in the limits by address. */
export function addressKey(text: string): string {
  const [, ipv4, ipv6] = ADDRESS_WITH_PORT.exec(text) ?? [];
  const address = ipv4 ?? ipv6 ?? text;
  if (!isIPv6(address) || address === '::1') return address;
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address);
  if (mapped?.[1] !== undefined) return mapped[1];
  const [head = '', tail] = address.split('%', 1).join('').split('::');
  const left = head === '' ? [] : head.split(':');
  const right = tail === undefined || tail === '' ? [] : tail.split(':');
  const zeros =
    tail === undefined ? [] : Array(Math.max(0, 8 - left.length - right.length)).fill('0');
  const groups = [...left, ...zeros, ...right].slice(0, 4);
  return `${groups.map((group) => Number.parseInt(group, 16).toString(16)).join(':')}::/64`;
}
