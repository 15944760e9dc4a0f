import type { BoardEvents, BoardUpdate } from '@rockpool/client-core';
import { BOARD_UPDATE_BYTES_MAX } from '@rockpool/protocol/limits';
import fc from 'fast-check';
import t from 'tap';
import * as Y from 'yjs';
import type { BoardActions } from '../src/features/board/board-connection.ts';
import { BoardConnection } from '../src/features/board/board-connection.ts';
import { draftOf, Editor, SHAPES_MAX } from '../src/features/board/edit/editor.ts';
import { BoardModel } from '../src/features/board/model/board-model.ts';
import { toBoard, zoomed } from '../src/features/board/model/camera.ts';
import { moved, touches } from '../src/features/board/model/geometry.ts';
import { type Patch, patchOf, type Shape } from '../src/features/board/model/shape.ts';
import { decodePatch, encodePatch, ROOT } from '../src/features/board/model/updates.ts';
import { toSvg } from '../src/features/board/paint/export.ts';
import { shortcutKeyOf } from '../src/shell/shortcuts.ts';

const idOf = (number: number) => number.toString(16).padStart(12, '0');
const rectangle = (number: number): Shape => {
  const style = [0, 1, 0] as const;
  return {
    id: idOf(number),
    body: { kind: 'rectangle' },
    box: [0, 0, 100, 50],
    style,
    layer: number,
  };
};
const creation = (...shapes: Shape[]): Patch => patchOf(draftOf(shapes), () => undefined);

/** People whose records reach the others when `merge` is called. */
function pool(count: number) {
  const records: BoardUpdate[] = [];
  let startMs = 1_800_000_000_000;
  const pause = () => {
    startMs += 1_000;
  };
  const people = Array.from({ length: count }, () => {
    const model = new BoardModel();
    const has = new Set<BoardUpdate>();
    const receive = (some: readonly BoardUpdate[]) => {
      model.apply(some.filter((it) => !has.has(it)));
      for (const record of some) has.add(record);
    };
    const editor = new Editor(model, (patch) => {
      for (const { update } of model.change(patch)) {
        const order = (startMs + records.length) * 2048;
        records.push({ id: `${order}`, order, update });
        receive(records.slice(-1));
      }
    });
    return Object.assign(editor, { receive });
  });
  const merge = () => {
    for (const person of people) person.receive(records);
  };
  return { people, a: people[0]!, b: people[1]!, records, merge, pause };
}

function modelOf(records: readonly BoardUpdate[]): BoardModel {
  const model = new BoardModel();
  model.apply(records);
  return model;
}

t.test(
  '[BOARD-3] boards are equal in whichever order the records come, also with gaps',
  async (t) => {
    const action = fc.tuple(fc.nat(2), fc.nat(6), fc.nat(1_000));
    const merges = fc.property(fc.array(action, { maxLength: 60, size: 'max' }), (actions) => {
      const { people, records, merge } = pool(3);
      for (const [at, [who, kind, value]] of actions.entries()) {
        const person = people[who]!;
        const shape = person.model.sorted[value % person.model.count];
        if (kind === 0 || shape === undefined) person.commit(draftOf([rectangle(at)]));
        else if (kind === 1) person.commit(draftOf([moved(shape, value, 1)]));
        else if (kind === 2) person.commit(draftOf([{ ...shape, style: [value % 6, 0, 1] }]));
        else if (kind === 3) person.commit(new Map([[shape.id, undefined]]));
        else if (kind === 4) person.step(value % 3 === 0 ? 'redo' : 'undo');
        else person.receive(records.filter((_, seq) => (seq * value) % 3 === 0).reverse());
      }
      merge();
      const some = records.filter((_, seq) => seq % 3 !== 1);
      const newest = new Map(some.flatMap(({ update }) => [...decodePatch(update)!]));
      const withGaps = modelOf(some.toReversed());
      const json = JSON.stringify;
      return (
        people.every(({ model }) => json(model.sorted) === json(modelOf(records).sorted)) &&
        [...newest].every(([key, value]) => json(withGaps.get(key)) === json(value))
      );
    });
    t.doesNotThrow(() => fc.assert(merges, { seed: 25, numRuns: 60 }));
  },
);

t.test(
  'a move and a new colour of one shape merge, and undo leaves what others changed',
  async (t) => {
    const { a, b, merge } = pool(2);
    const shape = rectangle(1);
    a.commit(draftOf([shape]));
    merge();
    a.commit(draftOf([moved(shape, 10, 0)]));
    b.commit(draftOf([{ ...shape, style: [2, 1, 0] }]));
    merge();
    t.same(a.model.sorted, [{ ...shape, box: [10, 0, 100, 50], style: [2, 1, 0] }]);
    a.step('undo');
    merge();
    t.same(b.model.sorted, [{ ...shape, style: [2, 1, 0] }]);
    a.commit(draftOf([{ ...shape, style: [3, 1, 0] }]));
    merge();
    t.equal(b.step('undo'), false);
    a.step('undo');
    t.equal(a.step('undo'), false, 'the shape has the colour that the other gave it');
    merge();
    t.same(b.model.sorted, [{ ...shape, style: [2, 1, 0] }]);
  },
);

t.test('a change is shown before it is stored, and vanishes if that fails', async (t) => {
  const model = new BoardModel();
  const parts = model.change(creation(rectangle(1)));
  t.equal(model.count, 1);
  model.takeBack(parts);
  t.equal(model.count, 0);
});

t.test('records of the same order all count', async (t) => {
  const records = [1, 2, 3].map((it) => ({
    id: '',
    order: 7,
    update: encodePatch(creation(rectangle(it))),
  }));
  t.equal(modelOf(records).count, 3);
});

t.test('[BOARD-1] a large change is split into records that each have whole shapes', async (t) => {
  const { a, records } = pool(1);
  a.commit(draftOf(Array.from({ length: 1_500 }, (_, at) => rectangle(at))));
  t.ok(
    records.length > 1 && records.every(({ update }) => update.length <= BOARD_UPDATE_BYTES_MAX),
  );
  t.equal(
    records.reduce((sum, record) => sum + modelOf([record]).count, 0),
    1_500,
  );
});

t.test('[BOARD-1] an update that does anything but set valid values is ignored', async (t) => {
  const written = (write: (values: Y.Map<unknown>, doc: Y.Doc) => void, clientID = 0) => {
    const doc = Object.assign(new Y.Doc(), { clientID });
    write(doc.getMap(ROOT), doc);
    return Y.encodeStateAsUpdate(doc);
  };
  const id = idOf(1);
  const set = (key: string, value: unknown) => written((values) => values.set(key, value));
  t.ok(decodePatch(set(`l${id}`, 1)));
  const updates = {
    '100 MB': set(`0${id}`, new Uint8Array(100_000_000)),
    'another client': written((values) => values.set(`l${id}`, 1), 2 ** 31),
    'another root': written((_, doc) => doc.getMap('other').set(`l${id}`, 1)),
    'a list': written((_, doc) => doc.getArray('list').push([1])),
    'a deletion': written((values) => [values.set(`l${id}`, 1), values.set(`l${id}`, 2)]),
    'a nested type': set(`b${id}`, new Y.Map()),
    'an unknown field': set(`q${id}`, 1),
    'a bad id': set('l"><script>', 1),
    'no number': set(`x${id}`, [0, 0, Number.NaN, 0]),
    'far away': set(`x${id}`, [1e300, 0, 0, 0]),
    'an unknown colour': set(`s${id}`, [99, 0, 0]),
    'too many points': set(`b${id}`, { kind: 'pen', steps: Array(9_000).fill(1), pressures: [] }),
    'a long text': set(`b${id}`, { kind: 'text', text: 'x'.repeat(2_001) }),
    'deep nesting': Uint8Array.of(
      ...set(`l${id}`, 1).slice(0, -3),
      ...Array(20_000).fill([117, 1]).flat(),
    ),
  };
  for (const [name, update] of Object.entries(updates))
    t.equal(decodePatch(update), undefined, name);
  const asksForUpdate = (key: string) =>
    modelOf([{ id: '1', order: 1, update: set(key, 1) }]).hasUnreadable;
  t.same([`l${id}`, `r${id}`].map(asksForUpdate), [false, true], 'a field of a newer version');

  const good = encodePatch(creation(rectangle(1), rectangle(2)));
  const damages = fc.array(fc.tuple(fc.nat(good.length - 1), fc.nat(255)), { maxLength: 3 });
  const survives = fc.property(damages, (changes) => {
    const update = good.slice();
    for (const [at, byte] of changes) update[at] = byte;
    const later = { id: '', order: 9_000, update: encodePatch(creation(rectangle(0xabcdef))) };
    return modelOf([{ id: '', order: 1_000, update }, later]).shape(idOf(0xabcdef)) !== undefined;
  });
  t.doesNotThrow(() => fc.assert(survives, { seed: 25, numRuns: 1_000 }));
});

t.test('a full board takes no further shape, and can still be erased', async (t) => {
  const { a } = pool(1);
  Object.defineProperty(a.model, 'count', { value: SHAPES_MAX - 1, configurable: true });
  t.equal(a.commit(draftOf([rectangle(1)])), true);
  Object.defineProperty(a.model, 'count', { value: SHAPES_MAX });
  t.equal(a.commit(draftOf([rectangle(2)])), false);
  t.equal(a.state.problem, 'full');
  t.equal(a.commit(new Map([[idOf(1), undefined]])), true);
  t.equal(a.state.problem, undefined);
});

t.test('a pointer touches the line of an empty shape, and all of a filled one', async (t) => {
  const empty = rectangle(1);
  const filled: Shape = { ...empty, body: { kind: 'ellipse' }, style: [0, 1, 1] };
  const stroke: Shape = { ...empty, body: { kind: 'pen', steps: [8, 8], pressures: [] } };
  const touched = (x: number, y: number) =>
    [empty, filled, stroke].map((it) => touches(it, [x, y], 3));
  t.same(touched(50, 25), [false, true, true]);
  t.same(touched(100, 0), [true, false, false]);
  t.same(touched(120, 25), [false, false, false]);
});

t.test('zooming keeps what is under the pointer', async (t) => {
  const camera = { x: 30, y: -20, zoom: 1, width: 800, height: 600 };
  t.same(toBoard(zoomed(camera, 2, [100, 50]), [100, 50]), toBoard(camera, [100, 50]));
});

t.test('a text stays text in the SVG file', async (t) => {
  const text: Shape = { ...rectangle(1), body: { kind: 'text', text: '<script>&\u0000\nb' } };
  const svg = await (await toSvg([text], () => undefined)).text();
  t.match(svg, '>&#60;script&#62;&#38; </tspan><tspan x="0" y="44.75">b</tspan>');
});

t.test(
  'the page has all records once the board is read, and reports a refused change',
  async (t) => {
    const error = { code: 'BOARD_DAILY_LIMIT', message: '', remedy: '' } as const;
    const opened = Promise.withResolvers<BoardEvents>();
    const engine: BoardActions = {
      changeBoard: async () => ({ ok: false, error }),
      openBoard: async (_, events) => {
        opened.resolve(events);
        return {
          ok: true,
          value: { show: async () => true, retract: async () => {}, close: async () => {} },
        };
      },
    };
    const model = new BoardModel();
    const connection = new BoardConnection(engine, 'pool', model);
    t.teardown(() => connection.close());
    await connection.open();
    const events = await opened.promise;
    for (let order = 1; order <= 50; order++) {
      await events.onUpdates([{ id: '', order, update: encodePatch(creation(rectangle(order))) }]);
    }
    await events.onRead(true);
    t.same([model.count, connection.state.isRead, connection.state.isCut], [50, true, true]);
    await connection.store(creation(rectangle(51)));
    t.same([model.count, connection.state.error], [50, error]);
  },
);

t.test('a change is stored although the engine moves to another tab meanwhile', async (t) => {
  const error = { code: 'DEVICE_FAILED', message: '', remedy: '' } as const;
  const stored: BoardUpdate[] = [];
  let hasMoved = false;
  const engine: BoardActions = {
    changeBoard: async (_, updates) => {
      if (hasMoved) stored.push(...updates.map((update) => ({ id: '', order: 1, update })));
      hasMoved = true;
      return stored.length > 0 ? { ok: true, value: undefined } : { ok: false, error };
    },
    openBoard: async () => ({ ok: false, error }),
  };
  const connection = new BoardConnection(engine, 'pool', new BoardModel());
  await connection.store(creation(rectangle(1)));
  t.same([modelOf(stored).count, connection.state.error], [1, undefined]);
});

t.test('undo keeps a new shape that somebody else has changed since', async (t) => {
  const { a, b, merge } = pool(2);
  const [kept, other] = [rectangle(1), rectangle(2)];
  a.commit(draftOf([kept, other]));
  merge();
  b.commit(draftOf([moved(kept, 10, 0)]));
  merge();
  a.step('undo');
  merge();
  t.same(b.model.sorted, [moved(kept, 10, 0)]);
  t.same(b.model.erased, [], 'what was taken back is not offered to others');
  a.step('redo');
  merge();
  t.equal(b.model.count, 2);
  b.commit(draftOf([moved(other, 10, 0)]));
  merge();
  t.equal(a.step('undo'), false, 'also after a redo');
});

t.test('anybody can bring back what was erased, one erasure at a time', async (t) => {
  const { a, b, merge, records, pause } = pool(2);
  const shapes = Array.from({ length: 5_000 }, (_, at) => rectangle(at + 1));
  a.commit(draftOf(shapes));
  merge();
  b.commit(new Map([[idOf(1), undefined]]));
  pause();
  const before = records.length;
  b.commit(new Map(shapes.map(({ id }) => [id, undefined])));
  t.ok(records.length > before + 1, 'the second erasure takes several records');
  const sizes = (model: BoardModel) => model.erased.map(({ length }) => length);
  t.same(sizes(modelOf(records.toReversed())), [4_999, 1]);
  merge();
  a.commit(draftOf(a.model.erased[0] ?? []));
  merge();
  t.same([b.model.count, b.model.sorted[0], sizes(b.model)], [4_999, rectangle(2), [1]]);
  a.step('undo');
  t.equal(a.model.count, 0);
});

t.test('a shortcut is found with any layout', async (t) => {
  const pressed = [
    ['я', 'KeyZ'],
    ['ئ', 'KeyZ'],
    ['Z', 'KeyY'],
    ['+', 'KeyQ'],
    ['ö', 'Semicolon'],
  ];
  const keys = pressed.map(([key = '', code = '']) => shortcutKeyOf({ key, code }));
  t.same(keys, ['z', 'z', 'z', '+', 'ö']);
});
