// Finds the next hop to devices that are not neighbours. In the skip graph (neighbours.ts), a device is connected to
// the next ids on both sides, so the neighbour whose id is closest to the target's is a step towards the target. All
// ids are in hex, and the functions are pure.

/** Ids are compared by their first 13 hex digits, the most that a JavaScript number represents exactly. */
const COMPARED_DIGITS = 13;

/** Returns one neighbour for each target, or undefined if for some target no neighbour is closer than this device. */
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
  const place = numericIdOf(target);
  return Math.abs(numericIdOf(device) - place) < Math.abs(numericIdOf(than) - place);
}

function numericIdOf(device: string): number {
  return Number.parseInt(device.slice(0, COMPARED_DIGITS), 16);
}
