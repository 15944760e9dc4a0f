// Who is shown in a call, and where.
import t from 'tap';
import { type AspectRatio, arrange, type Box } from '../src/features/calls/arrange.ts';
import { largeTileOf, nextSpeaker, type Partner, tilesOf } from '../src/features/calls/partners.ts';

const [WIDE, UPRIGHT] = [16 / 9, 9 / 16];
const [PHONE, LAPTOP] = [
  { width: 374, height: 640 },
  { width: 1264, height: 660 },
];
const ROOMS = [PHONE, LAPTOP, { width: 760, height: 220 }];
const area = (box?: Box) => (box ? box.width * box.height : 0);
const overlap = (a: Box, b: Box) =>
  Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x) > 0.01 &&
  Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y) > 0.01;

function* mixtures(count: number): Generator<AspectRatio[]> {
  if (count === 0) return yield [];
  for (const rest of mixtures(count - 1))
    for (const shape of [WIDE, UPRIGHT, undefined]) yield [shape, ...rest];
}

function faultsOf(room: typeof PHONE, shapes: readonly AspectRatio[], large?: number): string[] {
  const boxes = arrange(room, shapes, large);
  const hasCorner = shapes.length === 2 && large !== undefined;
  return shapes.flatMap((shape, at) => {
    const box = boxes[at]!;
    const { x, y, width, height } = box;
    const faults = {
      cut: shape !== undefined && Math.abs(width / height - shape) > 0.001,
      outside: Math.min(x, y, room.width - x - width, room.height - y - height) < -0.01,
      covered: !hasCorner && boxes.some((other) => other !== box && overlap(box, other)),
      larger: large !== undefined && area(box) > area(boxes[large]),
      tooSmallToPress: !(Math.min(width, height) >= 24),
    };
    const where = JSON.stringify({ room, shapes, large, at });
    return Object.entries(faults).flatMap(([name, is]) => (is ? `${name} ${where}` : []));
  });
}

t.test('up to six pictures are whole, inside the room and apart', async (t) => {
  const faults = [1, 2, 3, 4, 5, 6]
    .flatMap((count) => [...mixtures(count)])
    .flatMap((shapes) =>
      ROOMS.flatMap((room) =>
        [undefined, 0, shapes.length - 1].flatMap((large) => faultsOf(room, shapes, large)),
      ),
    );
  t.same(faults.slice(0, 3), []);
});

t.test('in a call of two the other picture is as large as it fits', async (t) => {
  const [other, own] = arrange(PHONE, [UPRIGHT, UPRIGHT], 0);
  t.has(other, { width: 360, height: 640 });
  t.ok(area(own) < area(other) / 10);
  t.has(arrange(LAPTOP, [UPRIGHT, WIDE], 0)[0], { height: 660 });
});

t.test('small tiles go below the speaker on a phone, and beside on a laptop', async (t) => {
  const [above, below] = arrange(PHONE, [WIDE, WIDE, UPRIGHT, WIDE], 0);
  t.ok(above?.width === PHONE.width && below!.y > above.y + above.height);
  const [first, beside] = arrange(LAPTOP, [WIDE, WIDE, UPRIGHT, WIDE], 0);
  t.ok(first!.width > 0.75 * LAPTOP.width && beside!.x > first!.x + first!.width);
});

const TRACK = {} as MediaStreamTrack;
const partner = (link: string, more: Partial<Partner> = {}): Partner => ({
  ...{ link, userId: link, deviceId: link, isOffering: false, phase: 'connected' },
  ...{ hasMicrophone: true, hasCamera: false, hasScreen: false },
  ...{ isSpeaking: false, isSilent: false, tracks: { camera: TRACK, screen: TRACK } },
  ...more,
});

t.test('the large tile is the pinned one, a screen, the speaker, or a picture', async (t) => {
  const large = (partners: Partner[], keys = {}) =>
    largeTileOf(tilesOf(partners, TRACK), keys)?.key;
  const [ada, ben] = [partner('ada'), partner('ben', { hasCamera: true })];
  const cleo = partner('cleo', { hasScreen: true });
  t.equal(large([]), 'own');
  t.equal(large([ada]), 'ada');
  t.equal(large([ada, partner('dan')], { speaker: 'ada' }), undefined, 'nobody has a picture');
  t.equal(large([ada, ben], { speaker: 'left', pinned: 'left' }), 'ben');
  t.equal(large([ada, ben], { speaker: 'ada' }), 'ada');
  t.equal(large([ada, ben, cleo], { speaker: 'ada' }), 'cleo/screen');
  t.equal(large([ada, ben, cleo], { speaker: 'ada', pinned: 'own' }), 'own');
});

t.test('the speaker changes only after a pause, and never to a muted person', async (t) => {
  const [ada, ben] = ['ada', 'ben'].map((link) => partner(link, { isSpeaking: true }));
  const spoken = nextSpeaker({ link: 'ben', spokeMs: 0 }, [ada!, ben!], 5_000);
  t.same(spoken, { link: 'ben', spokeMs: 5_000 });
  t.equal(nextSpeaker(spoken, [ada!], 6_000)?.link, 'ben');
  t.equal(nextSpeaker(spoken, [ada!], 6_500)?.link, 'ada');
  t.equal(nextSpeaker(spoken, [{ ...ada!, hasMicrophone: false }], 9_000)?.link, 'ben');
});

t.test('a partner is gone only if neither its sound nor its engine arrives', async (t) => {
  const isShown = (more: Partial<Partner>) => tilesOf([partner('ada', more)], TRACK).length === 2;
  t.ok(isShown({ isSilent: true }));
  t.ok(isShown({ phase: 'reconnecting', isSilent: false }));
  t.notOk(isShown({ phase: 'reconnecting', isSilent: true }));
});
