import t from 'tap';
import { type Located, locate } from '../src/features/places/locate.ts';
import { locationText, mapLink } from '../src/features/places/map-links.ts';
import { locationOf } from '../src/features/places/place-text.ts';
import type { Message } from '../src/shell/rights.ts';

const SPOT = { latitude: -33.85678, longitude: 151.2153, accuracyMetres: 12 };
const read = (text: string) => locationOf({ kind: 'text', text } as Message);

t.test('a place comes back from its text, and no other text is one', async (t) => {
  const text = locationText(SPOT);
  t.equal(text, '📍 https://www.openstreetmap.org/?mlat=-33.85678&mlon=151.21530&zoom=17 (±12 m)');
  t.same(read(text), SPOT);
  t.equal(read(locationText({ ...SPOT, latitude: 1e-9 }))?.latitude, 0);
  t.equal(read(`${text} and more`), undefined);
  t.equal(read(locationText({ ...SPOT, latitude: 91 })), undefined);
});

t.test('the link opens the map of the system', async (t) => {
  t.equal(mapLink(SPOT, 'Linux; Android 14'), 'geo:-33.85678,151.21530?q=-33.85678,151.21530');
  t.match(mapLink(SPOT, 'iPhone; CPU iPhone OS'), 'https://maps.apple.com/?ll=-33.85678,151.21530');
  t.match(mapLink(SPOT, 'Windows NT'), 'https://www.openstreetmap.org/?mlat=-33.85678&');
});

/** Each step is the accuracy of a fix, the code of an error, or the end of the wait. */
function outcomeOf(...steps: readonly (number | { code: number } | 'waited')[]) {
  const timers = new Set<() => void>();
  let watcher: Parameters<Geolocation['watchPosition']> | undefined;
  let last: Located | undefined;
  const geolocation = {
    watchPosition(...given: Parameters<Geolocation['watchPosition']>) {
      watcher = given;
      return 1;
    },
    clearWatch() {
      watcher = undefined;
    },
  };
  const after = (_ms: number, run: () => void) => {
    timers.add(run);
    return () => void timers.delete(run);
  };
  locate(geolocation, after, (located) => {
    last = located;
  });
  for (const step of steps) {
    if (step === 'waited') for (const run of timers) run();
    else if (typeof step === 'number')
      watcher?.[0]({ coords: { ...SPOT, accuracy: step } } as never);
    else watcher?.[1]?.({ ...step, PERMISSION_DENIED: 1 } as never);
  }
  return [last?.state, last?.spot?.accuracyMetres, watcher ? 'watching' : 'stopped'];
}

t.test('a rough fix is shown while a better one is awaited', async (t) => {
  t.same(outcomeOf(900), ['searching', 900, 'watching']);
  t.same(outcomeOf(900, 20), ['found', 20, 'stopped']);
  t.same(outcomeOf(900, 400, 3000, { code: 2 }, 'waited'), ['found', 400, 'stopped']);
});

t.test('a refusal is told apart from a device that finds nothing', async (t) => {
  t.same(outcomeOf({ code: 1 }), ['refused', undefined, 'stopped']);
  t.same(outcomeOf({ code: 3 }), ['unavailable', undefined, 'stopped']);
});
