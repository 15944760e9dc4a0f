// What is erased from a whiteboard, with real engines.

import { stopAll, type TestClient, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { BoardConnection } from '../src/features/board/board-connection.ts';
import { draftOf, Editor } from '../src/features/board/edit/editor.ts';
import { SavedTyping } from '../src/features/board/edit/kept-typing.ts';
import { BoardModel } from '../src/features/board/model/board-model.ts';
import { moved } from '../src/features/board/model/geometry.ts';
import { type Body, patchOf, type Shape } from '../src/features/board/model/shape.ts';

const idOf = (number: number) => number.toString(16).padStart(12, '0');
const shapeOf = (number: number, body: Body): Shape => {
  return { id: idOf(number), body, box: [0, 0, 100, 50], style: [0, 1, 0], layer: number };
};
const textOf = (number: number, text: string) => shapeOf(number, { kind: 'text', text });
const [SECRET, OTHER] = [textOf(1, 'the secret'), textOf(2, 'the other')];
const IMAGE = shapeOf(3, { kind: 'image', image: idOf(9), pieces: 1 });
const PIECES = new Map([[`0${idOf(9)}`, new TextEncoder().encode('the pixels')]]);
const erasing = (...shapes: Shape[]) => new Map(shapes.map(({ id }) => [id, undefined]));

/** Ada is the owner. */
async function boards(t: { teardown(end: () => unknown): void }) {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const settle = () => world.time.pass(3_000);
  const open = async (client: TestClient) => {
    const model = new BoardModel();
    const connection = new BoardConnection(client.rockpool, client.pool.id, model);
    const editor = new Editor(model, (patch) => void connection.store(patch));
    connection.isOwner = client === a;
    editor.set({ isOwner: client === a });
    t.teardown(() => connection.close());
    await world.time.settled(connection.open());
    await settle();
    return Object.assign(editor, { connection });
  };
  t.teardown(() => stopAll(a, b));
  /** On how many of the two devices these words are stored, once all has arrived. */
  const copiesOf = async (words: string) => {
    await settle();
    const has = (row: Uint8Array) => Buffer.from(row).includes(words);
    return [placeA, placeB].filter(({ store }) => [...store.rows.values()].some(has)).length;
  };
  return { a, b, ada: await open(a), ben: await open(b), open, settle, copiesOf };
}

t.test(
  '[BOARD-6] what its author erases leaves all devices, and Undo brings it back',
  async (t) => {
    const { a, ada, ben, open, copiesOf } = await boards(t);
    const { entries } = a.pool;
    ben.commit(draftOf([SECRET, OTHER, IMAGE]), PIECES);
    t.equal(await copiesOf('the secret'), 2);
    ben.commit(erasing(SECRET, IMAGE));
    const all = async () => [await copiesOf('the secret'), await copiesOf('the pixels')];
    t.same(await all(), [0, 0]);
    t.same(
      [ada.model.sorted, ada.model.erased, (await open(a)).model.sorted],
      [[OTHER], [], [OTHER]],
    );
    t.same(a.pool.entries, entries, 'the conversation has no line for it');

    await a.world.time.settled(ben.connection.open());
    await all();
    ben.step('undo');
    t.same(await all(), [2, 2]);
    t.same((await open(a)).model.sorted, [SECRET, OTHER, IMAGE]);
    ben.step('redo');
    t.same(await all(), [0, 0]);
  },
);

t.test('[BOARD-6] so does a new shape that is undone, and Redo brings it back', async (t) => {
  const { a, ben, open, copiesOf } = await boards(t);
  ben.commit(draftOf([SECRET]));
  ben.step('undo');
  t.equal(await copiesOf('the secret'), 0);
  ben.step('redo');
  t.equal(await copiesOf('the secret'), 2);
  t.same((await open(a)).model.sorted, [SECRET]);
});

t.test(
  "[BOARD-6] a member only hides another's shape, and an owner clears the board",
  async (t) => {
    const { a, ada, ben, open, settle, copiesOf } = await boards(t);
    ada.commit(draftOf([SECRET]));
    ben.commit(draftOf([OTHER]));
    await settle();
    ben.commit(erasing(SECRET));
    await settle();
    t.same((await open(a)).model.erased, [[SECRET]]);
    ada.commit(draftOf([SECRET]));
    ben.connection.close();
    ada.commit(erasing(SECRET, OTHER));
    t.same([await copiesOf('the secret'), await copiesOf('the other')], [0, 0]);
  },
);

t.test("[BOARD-6] another's edit goes when that person next opens the board", async (t) => {
  const { a, ada, ben, open, settle, copiesOf } = await boards(t);
  ben.commit(draftOf([SECRET]));
  await settle();
  ada.commit(draftOf([textOf(1, 'the secret, edited')]));
  await settle();
  ada.connection.close();
  ben.commit(erasing(SECRET));
  await settle();
  await open(a);
  t.equal(await copiesOf('the secret'), 0);
});

t.test('[BOARD-6] an image stays until its last copy is deleted, by whomever', async (t) => {
  const { a, ada, ben, open, settle, copiesOf } = await boards(t);
  const copy = { ...moved(IMAGE, 10, 10), id: idOf(4) };
  ada.commit(draftOf([IMAGE]), PIECES);
  await settle();
  ben.commit(draftOf([copy]));
  await settle();
  ada.commit(erasing(IMAGE));
  t.equal(await copiesOf('the pixels'), 2);
  ada.connection.close();
  ben.commit(erasing(copy));
  await settle();
  await open(a);
  t.equal(await copiesOf('the pixels'), 0);
});

t.test('a text in the open field outlasts its page, until it is stored', async (t) => {
  const values = new Map<string, string>();
  const storage = {
    getItem: (key: string) => values.get(key) ?? null,
    setItem: (key: string, value: string) => void values.set(key, value),
    removeItem: (key: string) => void values.delete(key),
  };
  const page = (poolId = 'pool', model = new BoardModel()) => {
    const [editor, kept] = [new Editor(model, () => {}), new SavedTyping(storage, 'ada', poolId)];
    kept.follow(editor);
    kept.restore(editor);
    return Object.assign(editor, { kept });
  };
  const patch = patchOf(draftOf([SECRET]), () => undefined);
  page().set({ typing: SECRET, textBefore: '' });
  t.equal(page('another pool').state.typing, undefined);
  const second = page();
  t.same([second.state.typing, second.state.textBefore], [SECRET, '']);
  second.set({ typing: undefined });
  t.same(page().state.typing, SECRET, 'the field was closed, but the shape is not stored yet');
  second.kept.onStored(patch);
  t.equal(values.size, 0);

  page().set({ typing: SECRET, textBefore: '' });
  page().set({ typing: textOf(1, '') });
  t.equal(values.size, 0, 'an emptied field leaves nothing');

  page().set({ typing: SECRET, textBefore: '' });
  const model = new BoardModel();
  model.change(patch);
  t.same([page('pool', model).state.typing, values.size], [undefined, 0], 'the board has it');
});
