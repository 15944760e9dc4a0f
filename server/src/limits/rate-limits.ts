// Rate limits by client address and by device, in this node's memory. IPv6 addresses are cut to their /64 network, which one household or
// server gets, so that a client cannot use a new address for each request.

import { isIPv6 } from 'node:net';

interface Allowance {
  readonly points: number;
  readonly seconds: number;
}

/** GW-10 in docs/protocol/server.md. They are high enough for a whole office behind one address. */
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
} as const satisfies Readonly<Record<string, Allowance>>;

export type RateLimitName = keyof typeof RATE_LIMITS;
export type Allowances = Readonly<Record<RateLimitName, Allowance>>;

/** Keys of one limit. While there are more, the new ones share one window. */
export const RATE_KEYS_MAX = 200_000;
const FORGET_EVERY_MS = 10_000;

/** Begins with a key's first request. */
interface Window {
  readonly endMs: number;
  used: number;
}

export class RateLimits {
  readonly #allowances: Allowances;
  /** The windows of each limit by key, in the order in which they end. */
  readonly #windows = new Map<RateLimitName, Map<string, Window>>();
  #forgetAtMs = 0;

  constructor(allowances: Allowances = RATE_LIMITS) {
    this.#allowances = allowances;
  }

  /** Undefined if the request is allowed, else the milliseconds to wait. */
  take(name: RateLimitName, key: string, nowMs = performance.now()): number | undefined {
    if (nowMs >= this.#forgetAtMs) this.#forgetEnded(nowMs);
    const { points, seconds } = this.#allowances[name];
    const windows = this.#windows.get(name) ?? new Map<string, Window>();
    const counted = windows.size < RATE_KEYS_MAX || windows.has(key) ? key : '';
    let window = windows.get(counted);
    if (window === undefined || window.endMs <= nowMs) {
      window = { endMs: Math.floor(nowMs) + seconds * 1000, used: 0 };
      windows.delete(counted);
      this.#windows.set(name, windows.set(counted, window));
    }
    window.used += 1;
    return window.used <= points ? undefined : Math.ceil(window.endMs - nowMs);
  }

  #forgetEnded(nowMs: number): void {
    this.#forgetAtMs = nowMs + FORGET_EVERY_MS;
    for (const windows of this.#windows.values()) {
      for (const [key, { endMs }] of windows) {
        if (endMs > nowMs) break;
        windows.delete(key);
      }
    }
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
