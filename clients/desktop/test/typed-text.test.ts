import { Readable } from 'node:stream';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { textOf } from '../src/features/messages/writing-commands.ts';

const said = (bytes: Buffer) => textOf(['-'], Readable.from([bytes]), new AbortController().signal);
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

t.test('a text from standard input is read as it was saved, or refused', async (t) => {
  for (const bytes of [Buffer.from('Grüße', 'latin1'), utf16('Grüße'), utf16('Grüße').swap16()])
    t.equal(await said(bytes), 'Grüße');
  await t.rejects(said(utf16('Grüße').subarray(2)), { code: 'TEXT_ENCODING' });
  const longest = 'a'.repeat(MESSAGE_TEXT_BYTES_MAX);
  t.equal(await said(utf16(longest)), longest);
  await t.rejects(said(Buffer.from(`${longest}a`)), { code: 'TEXT_TOO_LONG' });
});
