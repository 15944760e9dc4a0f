import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { FileTooLongError, readShortFile } from '../src/index.ts';

t.test('a file is read up to its limit, and refused beyond it', async (t) => {
  const path = join(t.testdir(), 'file');
  writeFileSync(path, 'é'.repeat(50));
  t.equal(readShortFile(path, 100), 'é'.repeat(50));
  t.throws(() => readShortFile(path, 99), FileTooLongError);
  writeFileSync(path, '');
  t.equal(readShortFile(path, 100), '');
  t.throws(() => readShortFile(`${path}x`, 100), { code: 'ENOENT' });
});

t.test('a file is read as editors save it, with a byte order mark or in UTF-16', async (t) => {
  const path = join(t.testdir(), 'file');
  const text = '{"ROCKPOOL_HOST": "pool.example.org"}\r\n';
  const forms = [
    Buffer.from(text),
    Buffer.from(`\ufeff${text}`),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  ];
  for (const form of forms) {
    writeFileSync(path, form);
    t.equal(readShortFile(path, 200), text);
  }
  writeFileSync(path, 'Grüße', 'latin1');
  t.equal(readShortFile(path, 200), 'Grüße');
  writeFileSync(path, Buffer.concat([Buffer.from(text), Buffer.from(text, 'utf16le')]));
  t.throws(() => readShortFile(path, 200), /mixes encodings/);
});
