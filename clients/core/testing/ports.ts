// Wraps the ports of a device, so that a test can watch, delay or interrupt their calls.

type Around = (call: () => unknown, name: string, args: readonly unknown[]) => unknown;

/** Each method of the result returns what `around` returns. */
export function wrapPort<Port extends object>(port: Port, around: Around): Port {
  return new Proxy(port, {
    get(target, name: string) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => around(() => Reflect.apply(member, target, args), name, args);
    },
  });
}

/** Before a call, the watcher with the method's name gets the first argument. */
export function watchPort<Port extends object>(
  port: Port,
  watchers: Readonly<Record<string, (first: never) => void>>,
): Port {
  return wrapPort(port, (call, name, [first]) => {
    watchers[name]?.(first as never);
    return call();
  });
}
