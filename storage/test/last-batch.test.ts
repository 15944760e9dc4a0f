import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { LastBatch, type StoreFailureCode } from '../src/index.ts';

const root = t.testdir();
const failWith = (code: StoreFailureCode, detail: string) =>
  Object.assign(new Error(detail), { code });

async function freshPath(): Promise<string> {
  return join(await mkdtemp(join(root, 'note-')), 'last-batch');
}

async function known(path: string): Promise<number | undefined> {
  const last = await LastBatch.open(path, { sync: false });
  await last.close();
  return last.known;
}

async function noted(path: string, batches: readonly number[], sync = false): Promise<void> {
  const last = await LastBatch.open(path, { sync });
  for (const batch of batches) await last.track(batch);
  await last.close();
}

function refusal(t: Test, last: LastBatch, batch: number): void {
  t.throws(() => last.requireNotBehind(batch, failWith), { code: 'STORE_BEHIND' });
}

t.test('[STO-15] a new file has the number 0, and later that of the newest batch', async (t) => {
  for (const sync of [false, true]) {
    const path = await freshPath();
    t.equal(await known(path), 0);
    await noted(path, [1, 2, 3], sync);
    t.equal(await known(path), 3);
    const last = await LastBatch.open(path, { sync });
    refusal(t, last, 2);
    last.requireNotBehind(3, failWith);
    last.requireNotBehind(4, failWith);
    await last.close();
  }
});

t.test(
  '[STO-15] an interrupted write leaves the previous number; an unreadable file refuses every store',
  async (t) => {
    const path = await freshPath();
    await noted(path, [6, 7]);
    const bytes = await readFile(path);
    for (let at = 0; at < 12; at += 1) {
      const torn = Buffer.from(bytes);
      torn[4096 + at]! ^= 0x10;
      await writeFile(path, torn);
      t.equal(await known(path), 6, `byte ${at}`);
    }
    await writeFile(path, Buffer.alloc(bytes.length));
    t.equal(await known(path), undefined);
    const last = await LastBatch.open(path, { sync: false });
    refusal(t, last, 1_000_000);
    await last.close();
    await rm(path);
    t.equal(await known(path), 0, 'a missing file is created');
  },
);

t.test(
  '[STO-15] a condemned store is refused whatever its number, also after later writes',
  async (t) => {
    const path = await freshPath();
    const last = await LastBatch.open(path, { sync: false });
    await last.track(1);
    await last.condemn();
    for (const batch of [2, 3, 4]) await last.track(batch);
    await last.close();
    const again = await LastBatch.open(path, { sync: false });
    refusal(t, again, 4);
    refusal(t, again, 1_000_000_000);
    await again.close();
  },
);
