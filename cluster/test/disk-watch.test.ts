import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import t from 'tap';
import { FileSpace } from '../src/node/disk-space.ts';
import { DiskWatch } from '../src/node/disk-watch.ts';

const MIN = 1_000;

t.test('a node that starts on a nearly full disk logs it once', async (t) => {
  let free = MIN - 1;
  const lines: string[] = [];
  const log = (_fields: object, line: string) => void lines.push(line);
  const logger = { debug: log, info: log, warn: log, error: log };
  let look = () => {};
  const looked = () => new Promise<void>((resolve) => setImmediate(resolve));
  const watch = await DiskWatch.open(
    {
      freeBytes: async () => free,
      createBallast: async () => true,
      deleteBallast: async () => {},
    },
    { freeBytesMin: MIN, ballastBytes: 0 },
  );
  let isReported = false;
  watch.start({
    logger,
    after: (_ms, run) => {
      look = run;
      return () => {};
    },
    isReported: () => isReported,
    report: async (isFull) => {
      isReported = isFull;
    },
  });
  await looked();
  look();
  await looked();
  t.same(lines, ['the disk of this node is nearly full: changes need a majority with room']);
  free = 2 * MIN;
  look();
  await looked();
  free = MIN - 1;
  look();
  await looked();
  t.equal(lines.length, 3, 'the disk has space again, then is full again');
  await watch.stop();
});

t.test('the ballast reserves its space on a compressing file system too', async (t) => {
  const bytes = 300_000;
  const dir = t.testdir({ ballast: Buffer.alloc(0) });
  const space = new FileSpace(dir);
  t.ok(await space.createBallast(bytes));
  const held = await readFile(join(dir, 'ballast'));
  t.equal(held.length, bytes);
  t.ok(deflateSync(held).length >= bytes, 'the content cannot be compressed');
  const { mtimeMs } = await stat(join(dir, 'ballast'));
  await space.createBallast(bytes);
  t.equal(
    (await stat(join(dir, 'ballast'))).mtimeMs,
    mtimeMs,
    'an existing ballast is not written again',
  );
});
