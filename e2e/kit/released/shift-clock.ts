/**
 * Shifts the clock of this JavaScript realm. Also runs in pages, so it uses nothing outside of the function. Timers keep
 * their speed.
 */
export function shiftClock(offsetMs: number): void {
  const { now } = Date;
  Date.now = () => now() + offsetMs;
  globalThis.Date = new Proxy(Date, {
    construct: (date, args, target) =>
      Reflect.construct(date, args.length === 0 ? [date.now()] : args, target),
  });
}
