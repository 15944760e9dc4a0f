import t, { type Test } from 'tap';
import { changeFrames } from '../../../testing/live/simulated-broadcast.ts';
import { SimulatedFilm } from '../../../testing/live/simulated-film.ts';

const WEAK = { weakBitsPerSecond: 1_000_000 };
/** A page waits longer than this on such a path. */
const SOUND_DELAY_MS = 1_350;
const LEAF = { mayRelay: false };

type Got = Awaited<ReturnType<SimulatedFilm['measure']>>[number] | undefined;

function hasSoundAndSomePictures(t: Test, got: Got): void {
  const figures = JSON.stringify(got);
  t.ok(got?.sound.percent === 100 && got.sound.delayMaxMs < SOUND_DELAY_MS, figures);
  t.ok(got && got.picture.pauseMaxMs < 3_000 && got.picture.percent < 90, figures);
}

function hasEverything(t: Test, got: Got): void {
  t.ok(got?.sound.percent === 100 && got.picture.percent === 100, JSON.stringify(got));
}

t.test(
  '[CAST-10] a weak path carries all the sound and fewer pictures, and harms nobody',
  async (t) => {
    for (const seed of [1, 2, 3]) {
      const { film } = await SimulatedFilm.start(seed, [{}, WEAK, {}], { isFilm: seed === 3 });
      const [weak, strong] = await film.measure(30_000);
      hasSoundAndSomePictures(t, weak);
      t.ok((weak?.picture.percent ?? 0) > 20, 'more than the key frames');
      hasEverything(t, strong);
      t.has(film.status, { listeners: 2, withGaps: 0, withFewerPictures: 1, isCongested: false });
    }
  },
);

t.test(
  '[CAST-10] the picture goes on where a key frame takes seconds, or comes rarely',
  async (t) => {
    const slow = await SimulatedFilm.start(1, [{}, { weakBitsPerSecond: 500_000 }]);
    hasSoundAndSomePictures(t, (await slow.film.measure(20_000))[0]);
    const rare = await SimulatedFilm.start(1, [{}, WEAK], { keyFrameMs: 10_000 });
    hasSoundAndSomePictures(t, (await rare.film.measure(20_000))[0]);
  },
);

t.test('[CAST-10] a message does not queue behind the pictures', async (t) => {
  const {
    film,
    listeners: [weak],
  } = await SimulatedFilm.start(1, [{}, WEAK]);
  if (weak === undefined) throw new Error('nobody listens');
  const { clock } = film.world;
  const delaysMs: number[] = [];
  let sentMs = 0;
  const onFrame = () => void delaysMs.push(clock.nowMs() - sentMs);
  weak.topics.add('note', () => ({ onFrame, onAnnounced() {}, wanted: () => [], stop() {} }));
  for (let count = 0; count < 15; count++) {
    sentMs = clock.nowMs();
    film.source.peers.get(weak)?.send({ type: 'live', topic: 'note', body: new Uint8Array(200) });
    await clock.pass(1_300);
  }
  t.equal(delaysMs.length, 15);
  t.ok((delaysMs.toSorted((a, b) => a - b)[7] ?? 0) < 400, delaysMs.map(Math.round).join());
});

t.test('[CAST-12] a weak listener that forwards gives its place to its child', async (t) => {
  const path = {};
  const { film, listeners } = await SimulatedFilm.start(1, [{}, path, LEAF, LEAF, {}]);
  Object.assign(path, WEAK);
  t.ok(listeners[0]?.forwardedBytes, 'at first it forwards');
  const during = await film.measure(20_000);
  t.same(
    during.map(({ sound }) => sound.percent),
    [100, 100, 100, 100],
  );
  const [weak, ...others] = await film.measure(10_000);
  hasSoundAndSomePictures(t, weak);
  for (const got of others) hasEverything(t, got);
});

t.test('[CAST-12] a weak listener neither wanders nor blames its parents', async (t) => {
  const { film, listeners } = await SimulatedFilm.start(2, [{}, {}, {}, WEAK]);
  const [, , weak] = listeners;
  if (weak === undefined) throw new Error('nobody listens');
  let joins = 0;
  changeFrames(weak, (frame) => {
    if (frame.type === 'join') joins++;
    return frame;
  });
  hasSoundAndSomePictures(t, (await film.measure(40_000))[2]);
  t.ok(joins >= 1 && joins <= 3, `${joins} moves`);
  t.notOk([film.source, ...listeners].some(({ id }) => weak.scores.of(id).rests('forwarder')));
});

t.test('[CAST-12] a relay that passes on only the sound is left', async (t) => {
  const { film, listeners } = await SimulatedFilm.start(1, [{}, {}, {}, {}, {}]);
  const relay = listeners.find(({ forwardedBytes }) => forwardedBytes > 0);
  if (relay === undefined) throw new Error('nobody forwards');
  changeFrames(relay, (it) => (it.type === 'packet' && it.body.length > 1_000 ? undefined : it));
  await film.world.clock.pass(12_000);
  hasEverything(t, (await film.measure(4_000))[3]);
});

t.test('[CAST-7] weak listeners that have no other parent all keep their sound', async (t) => {
  const { film } = await SimulatedFilm.start(1, [{}, WEAK, WEAK, WEAK], { relays: 'nobody' });
  for (const got of await film.measure(20_000)) hasSoundAndSomePictures(t, got);
  t.has(film.status, { copies: 3, isCongested: true });
});

t.test('[CAST-13] the source learns what a listener behind another one plays', async (t) => {
  const { film, sessions } = await SimulatedFilm.start(1, [{}, {}, {}, {}, {}]);
  t.has(film.status, { listeners: 4, withGaps: 0, withFewerPictures: 0 });
  sessions[3]?.report?.({ soundPercent: 2, picturePercent: 100 });
  await film.world.clock.pass(2_000);
  t.has(film.status, { listeners: 4, withGaps: 1, withFewerPictures: 0 });
});
