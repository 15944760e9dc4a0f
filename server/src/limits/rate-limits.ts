// Keeps rate limits by client address and by device, in this node's memory. An IPv6 address is cut to its /64 network,
// which one household or server gets, so that a client cannot use a new address for each request.

import { isIPv6 } from 'node:net';
import { RateLimiterMemory, RateLimiterRes } from 'rate-limiter-flexible';

interface Allowance {
  readonly points: number;
  readonly seconds: number;
}

/**
 * Rule GW-10 in docs/internals/protocol/server.md lists the limits for devices' sockets. All limits are high enough for
 * a whole office behind one address.
 */
export const RATE_LIMITS = {
  /** Limits new WebSockets per address. */
  sockets: { points: 240, seconds: 60 },
  /**
   * Limits, per address, the requests that come before a device is known (register, enrol, prove, recover, auth,
   * rendezvous, offer).
   */
  ceremonies: { points: 240, seconds: 60 },
  /** Limits unauthenticated requests per invite key, so that a leaked invite link cannot be used to fill the Raft log. */
  invite: { points: 30, seconds: 60 },
  /** Limits, per address, the accounts that are created without a link or invite, because nothing removes such accounts. */
  accounts: { points: 100, seconds: 3600 },
  /** Limits new chain entries per device. */
  statements: { points: 120, seconds: 60 },
  /** Limits how often a device sends its list of watched pools, or requests a chain or its list of pools. */
  reads: { points: 1200, seconds: 60 },
  /** Limits signals per device. The limit is high because the ICE candidates for many peers come in bursts. */
  signals: { points: 3000, seconds: 60 },
  /** Limits, per user, invites to the cluster's always-on device, which can join only a limited number of pools. */
  anchorInvites: { points: 10, seconds: 3600 },
  /** Limits reports of failed connections per user. */
  unconnected: { points: 12, seconds: 3600 },
  /** Limits, per address, the signals of visitors who open a file link. One anonymous session needs about ten signals. */
  visits: { points: 600, seconds: 60 },
  /** [NEAR-5] Limits, per address, guesses of the six-digit code with which a page receives a text or a file link. */
  takeOvers: { points: 20, seconds: 60 },
  /**
   * Limits the sockets of apps per address. Any web page can open such a socket, so apps must not use up the allowance
   * of devices.
   */
  appSockets: { points: 240, seconds: 60 },
  /** The next three limits count apps' room joins, chain updates and signals, per member who authorized the apps. */
  appEntries: { points: 120, seconds: 60 },
  appReads: { points: 1200, seconds: 60 },
  appSignals: { points: 6000, seconds: 60 },
  /**
   * Limits requests to /notify per address. The limit is high because one address may be a whole office, or a whole
   * cluster that sends its pushes through `rockpool notify`.
   */
  notifyAddresses: { points: 3000, seconds: 60 },
  /** Limits requests to /notify per signing device. */
  notifyDevices: { points: 240, seconds: 60 },
  /** Limits push messages per receiving browser. */
  pushes: { points: 60, seconds: 60 },
  /** Limits requests for the list of installers per address. Each window of the app asks for the list when it connects. */
  installerLists: { points: 240, seconds: 60 },
  /** Limits downloads of installers per address. A download may cost tens of megabytes and needs no account. */
  installerDownloads: { points: 100, seconds: 3600 },
  /** Limits mailbox requests per address. */
  mailboxAddresses: { points: 10_000, seconds: 10 },
  /** Limits mailbox requests per device, as named in the ticket. The allowance is enough to upload 400 MB a second. */
  mailboxDevices: { points: 2000, seconds: 10 },
} as const satisfies Readonly<Record<string, Allowance>>;

export type RateLimitName = keyof typeof RATE_LIMITS;
export type Allowances = Readonly<Record<RateLimitName, Allowance>>;

export class RateLimits {
  readonly #limiters: ReadonlyMap<RateLimitName, RateLimiterMemory>;
  /** Maps a limit's name and key to the time until which `consumeWithoutWaiting` refuses. */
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

  /** Resolves with undefined if the request is allowed, and otherwise with the milliseconds to wait. */
  async consume(name: RateLimitName, key: string, points = 1): Promise<number | undefined> {
    try {
      await this.#limiters.get(name)?.consume(key, points);
      return undefined;
    } catch (refusal) {
      if (refusal instanceof RateLimiterRes) return Math.max(1, refusal.msBeforeNext);
      throw refusal;
    }
  }

  /**
   * Is the synchronous form of `consume`, for requests that must stay in order. The limiter answers asynchronously, so
   * requests that arrive together with the last allowed request also pass.
   */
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

/** Some proxies append the client's port, which differs for each connection and so must not be part of the key. */
const ADDRESS_WITH_PORT = /^(?:(\d+\.\d+\.\d+\.\d+)|\[([0-9a-f:.]+)\])(?::\d+)?$/i;

/** Returns the key under which the per-address limits count a client. */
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
