import { Readable } from 'node:stream';
import t from 'tap';
import { secretKeysIn } from '../src/backup/open-backup.ts';

const KEY = `AGE-SECRET-KEY-1${'Q'.repeat(58)}`;
const keysIn = (bytes: Buffer) => secretKeysIn('-', Readable.from([bytes]));

t.test('a backup key in UTF-16 is read from standard input too', async (t) => {
  const saved = Buffer.from(`\ufeff${KEY}\r\n`, 'utf16le');
  t.same([...(await keysIn(saved))], [KEY]);
  await t.rejects(keysIn(saved.subarray(2)), {
    code: 'CLI_BACKUP_KEY',
    message: /byte order mark/,
  });
});
