import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { canary, searchCanaries } from '../kit/privacy/canary.ts';

t.test('a canary is found in files and logs, in all encodings', async (t) => {
  const secret = canary('pool');
  const encoded: Record<string, string | Buffer> = {
    plain: `xx${secret}xx`,
    wide: Buffer.from(`x${secret}`, 'utf16le'),
    'base64 a': Buffer.from(`${secret}x`).toString('base64'),
    'base64 b': Buffer.from(`x${secret}x`).toString('base64'),
    'base64 c': Buffer.from(`xx${secret}x`).toString('base64'),
  };
  for (const [name, content] of Object.entries(encoded)) {
    const directory = t.testdir();
    mkdirSync(join(directory, 'deep'));
    writeFileSync(join(directory, 'deep', 'file'), content);
    const { finds } = await searchCanaries([secret], directory, {});
    t.ok(finds.length > 0, name);
  }
  const printed = await searchCanaries([secret], t.testdir(), { 'the log': `log: ${secret}\n` });
  t.same(printed.finds, [`"${secret}" in the log`]);
  const hash = Buffer.of(0xff, 0, 0xfe);
  const binary = await searchCanaries([hash], t.testdir(), { row: Buffer.of(1, ...hash) });
  t.same(binary.finds, ['"ff00fe" in row']);
});

t.test('a missing canary is not found', async (t) => {
  const directory = t.testdir({ file: canary('pool') });
  const { finds, bytesRead } = await searchCanaries([canary('pool')], directory, {
    print: 'quiet',
  });
  t.same(finds, []);
  t.ok(bytesRead > 10);
});
