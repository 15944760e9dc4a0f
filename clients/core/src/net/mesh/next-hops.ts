// Finds the way to devices that are no neighbours. In the skip graph (neighbours.ts) a device is connected to the next
// ids on both sides, so the neighbour whose id is closest to the target's is a step towards it. All ids are hex. Pure.

/** As many hex digits as a number holds exactly. */
const COMPARED_DIGITS = 13;

/** One neighbour for each target. Undefined if no neighbour is closer to one of them than this device is. */
export function nextHops(
  self: string,
  neighbours: readonly string[],
  targets: readonly string[],
): readonly string[] | undefined {
  const hops = targets.map((target) =>
    neighbours.reduce((best, next) => (isCloser(next, best, target) ? next : best), self),
  );
  return hops.includes(self) ? undefined : hops;
}

export function isCloser(device: string, than: string, target: string): boolean {
  const place = placeOf(target);
  return Math.abs(placeOf(device) - place) < Math.abs(placeOf(than) - place);
}

function placeOf(device: string): number {
  return Number.parseInt(device.slice(0, COMPARED_DIGITS), 16);
}
