// Lists and watches this machine's IP addresses. Node has no event for a change, so on Linux `ip monitor` reports
// changes. On other systems, and without that program, the interfaces are polled.

import { networkInterfaces } from 'node:os';
import type { Clock } from '@rockpool/client-core';
import type { HostSystem } from '@rockpool/system/host-system';

const POLL_INTERVAL_MS = 2_000;
/** The check is delayed, because joining a new network causes several changes in a row. */
const SETTLE_MS = 500;
/** `setpriv` makes the monitor end with this process, even after SIGKILL. */
const MONITOR = ['--pdeathsig', 'TERM', 'ip', 'monitor', 'link', 'address'];

/**
 * Returns this machine's addresses, except loopback and link-local IPv6. Each container that starts or stops adds or
 * removes a link-local address, and any change makes the agent reconnect to all peers.
 */
export function addresses(interfaces = networkInterfaces()): readonly string[] {
  return Object.values(interfaces)
    .flatMap((each) => each ?? [])
    .filter(({ internal, address }) => !internal && !/^fe[89ab].:/i.test(address))
    .map(({ address }) => address)
    .sort();
}

/** Calls `changed` whenever the addresses change. Returns a function that stops watching. */
export function watchAddresses(
  clock: Clock,
  system: HostSystem,
  changed: () => void,
  list = addresses,
): () => void {
  let before = list().join(' ');
  let isMonitored = false;
  let cancelCheck: (() => void) | undefined;
  let stopMonitor: (() => void) | undefined;
  const checkAfter = (delayMs: number) => {
    cancelCheck ??= clock.after(delayMs, check);
  };
  const check = () => {
    cancelCheck = undefined;
    if (!isMonitored) checkAfter(POLL_INTERVAL_MS);
    // The monitor starts at the first poll, so short commands never start the monitor. The next poll finds any change
    // that the monitor misses while starting.
    if (system.platform === 'linux') stopMonitor ??= monitor();
    const now = list().join(' ');
    if (now === before) return;
    before = now;
    changed();
  };
  const monitor = () => {
    isMonitored = true;
    return system.follow('setpriv', MONITOR, {
      printed: () => checkAfter(SETTLE_MS),
      ended: () => {
        isMonitored = false;
        checkAfter(POLL_INTERVAL_MS);
      },
    });
  };
  checkAfter(POLL_INTERVAL_MS);
  return () => {
    cancelCheck?.();
    stopMonitor?.();
  };
}
