import t from 'tap';
import { hashOf, isSecretLink, type Place, placeOf } from '../src/platform/place/place.ts';
import { PlaceHistory } from '../src/platform/place/place-history.ts';
import { sharedText } from '../src/platform/service-worker/shared-text.ts';

const NOWHERE = { poolId: undefined, entryId: undefined, pane: undefined, dialog: undefined };

t.test('each place has one address', async (t) => {
  const cases: readonly (readonly [string, Place])[] = [
    ['', {}],
    ['#/pools', { pane: 'pools' }],
    ['#/?dialog=new-pool', { dialog: 'new-pool' }],
    ['#/pools/ab', { poolId: 'ab' }],
    ['#/pools/ab/details?dialog=member/cd', { poolId: 'ab', pane: 'details', dialog: 'member/cd' }],
    ['#/pools/ab/messages/cd-ef-3', { poolId: 'ab', entryId: 'cd-ef-3' }],
    ['#/pools/ab/messages/c-3/details', { poolId: 'ab', entryId: 'c-3', pane: 'details' }],
  ];
  for (const [hash, place] of cases) {
    t.equal(hashOf(place), hash);
    t.strictSame(placeOf(hash), { ...NOWHERE, ...place });
    t.equal(isSecretLink(hash), false);
  }
  t.equal(hashOf(placeOf('#/pools/ab/messages/c-3).')), '#/pools/ab/messages/c-3');
  t.equal(isSecretLink('#admin=00'), true);
  t.strictSame(placeOf('#admin=00'), NOWHERE);
});

/** A tab whose steps back take a moment, as in browsers. */
function openAt(hash: string) {
  const entries = [{ hash, state: null as unknown }];
  let at = 0;
  let onPop = () => {};
  const entry = (state: unknown, url: unknown) => ({ hash: String(url).slice(1), state });
  const location = {
    pathname: '/',
    search: '',
    get hash() {
      return entries[at]?.hash ?? '';
    },
  };
  const history = {
    get state() {
      return entries[at]?.state;
    },
    pushState: (state: unknown, _: string, url: unknown) =>
      void entries.splice(++at, entries.length, entry(state, url)),
    replaceState: (state: unknown, _: string, url: unknown) =>
      void entries.splice(at, 1, entry(state, url)),
    back: () =>
      void setImmediate(() => {
        at--;
        onPop();
      }),
  };
  const addEventListener = (_: string, listener: () => void) => {
    onPop = listener;
  };
  const places = new PlaceHistory({ location, history, addEventListener });
  const behind = async () => {
    await new Promise(setImmediate);
    return entries.slice(0, at + 1).map((it) => it.hash);
  };
  return { places, history, behind };
}

t.test('a closed dialog leaves no entry, also if a pool is opened at once', async (t) => {
  const { places, behind } = openAt('#/pools/a');
  places.goTo({ poolId: 'a', dialog: 'new-pool' });
  places.returnTo({ poolId: 'a' });
  places.goTo({ poolId: 'b' });
  t.equal(places.current().poolId, 'b');
  t.same(await behind(), ['#/pools/a', '#/pools/b']);
  t.equal(places.current().poolId, 'b');
});

t.test('closing a dialog that a link opened does not leave the app', async (t) => {
  const { places, behind } = openAt('#/pools/a?dialog=devices');
  places.returnTo({ poolId: 'a' });
  t.same(await behind(), ['#/pools/a']);
});

t.test('Back returns to the pool and the message that were on the screen', async (t) => {
  const { places, history, behind } = openAt('#/pools/a');
  places.setTopEntry('a', 'old');
  places.goTo({ poolId: 'a' });
  places.goTo({ poolId: 'b' });
  t.equal(places.topEntryIn('b'), undefined);
  history.back();
  t.same(await behind(), ['#/pools/a']);
  t.same([places.current().poolId, places.topEntryIn('a')], ['a', 'old']);
});

t.test('a link with a secret does not stay in the history', async (t) => {
  const { places, behind } = openAt('#secret');
  places.goTo({ poolId: 'a' });
  t.same(await behind(), ['', '#/pools/a']);
});

t.test('a shared text names its title and link once', async (t) => {
  const url = 'https://example.org/';
  t.equal(sharedText('Tides', '', url), `Tides\n${url}`);
  t.equal(sharedText('Tides', `Tides: ${url}`, url), `Tides: ${url}`);
  t.equal(sharedText('', ' a note ', ''), 'a note');
  t.equal(sharedText('', '', ''), '');
});
