// Finds this device's location. A phone's first fix often comes from the network, and a better fix follows within
// seconds.

import type { GeoPosition } from './place-text.ts';

export const GOOD_METRES = 100;
/** How long to wait for a good fix after the first one. */
const BETTER_WAIT_MS = 8_000;
/** The timeout for the first fix excludes the time that the person needs to give permission. */
const FIRST_WAIT_MS = 20_000;

export interface Located {
  readonly state: 'searching' | 'found' | 'refused' | 'unavailable';
  /** The most accurate position so far. */
  readonly spot?: GeoPosition;
}

/** Returns a function that stops the search. */
export function locate(
  geolocation: Pick<Geolocation, 'watchPosition' | 'clearWatch'>,
  after: (ms: number, run: () => void) => () => void,
  tell: (located: Located) => void,
): () => void {
  let spot: GeoPosition | undefined;
  let cancelWait: (() => void) | undefined;
  const stop = () => {
    cancelWait?.();
    geolocation.clearWatch(watch);
  };
  const end = (located: Located) => {
    stop();
    tell(located);
  };
  const watch = geolocation.watchPosition(
    ({ coords: { latitude, longitude, accuracy } }) => {
      if (spot === undefined || accuracy <= spot.accuracyMetres)
        spot = { latitude, longitude, accuracyMetres: accuracy };
      if (accuracy <= GOOD_METRES) return end({ state: 'found', spot });
      cancelWait ??= after(BETTER_WAIT_MS, () => spot && end({ state: 'found', spot }));
      tell({ state: 'searching', spot });
    },
    ({ code, PERMISSION_DENIED }) => {
      if (code === PERMISSION_DENIED) end({ state: 'refused' });
      else if (spot === undefined) end({ state: 'unavailable' });
    },
    { enableHighAccuracy: true, timeout: FIRST_WAIT_MS },
  );
  return stop;
}
