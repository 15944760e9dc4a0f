// Logs failures of the platform's storage where they arise, and remembers them so that they can be told apart from bugs
// in the engine.

import type { Log } from '../log.ts';

const failures = new WeakSet<object>();

export function isStorageFailure(cause: unknown): boolean {
  return typeof cause === 'object' && cause !== null && failures.has(cause);
}

/** Wraps a port so that its failures are logged. The wrapper's methods return the port's own promises. */
export function withFailureLogging<Port extends object>(port: Port, log: Log): Port {
  return new Proxy(port, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        const result: unknown = member.apply(target, args);
        if (result instanceof Promise) {
          result.catch((cause: unknown) => {
            if (typeof cause === 'object' && cause !== null) failures.add(cause);
            log.warn(`The call of ${String(name)} has failed.`, cause);
          });
        }
        return result;
      };
    },
  });
}
