import t from 'tap';
import { isExportName } from '../src/features/moving-in/history-entry.ts';
import { asMarkdown, clockTimeMs } from '../src/features/moving-in/imported-words.ts';
import {
  folderDialog,
  parsePostedText,
  postedText,
} from '../src/features/shared-folders/file-link.ts';

process.env['TZ'] = 'Europe/Berlin';

t.test('[FOLD-28] a posted link names its file, and mentions nobody', async (t) => {
  const place = { poolId: 'a'.repeat(64), dialog: folderDialog('b'.repeat(64), 'c'.repeat(32)) };
  const text = postedText('To @all\n.txt', 'https://club.example', place);
  t.has(parsePostedText(text), { name: 'To all .txt', place });
  t.equal(parsePostedText(`${text} and more`), undefined);
  t.equal(parsePostedText('📄 Minutes\nhttps://elsewhere.example/minutes'), undefined);
});

t.test("WhatsApp's marks become Markdown, and sums stay", async (t) => {
  t.equal(asMarkdown('*Bring boots*, ~not~ _ever_'), '**Bring boots**, ~~not~~ _ever_');
  t.equal(asMarkdown('2 * 3 * 4, a*b*c, **both**'), '2 * 3 * 4, a*b*c, **both**');
});

t.test("an imported time stays in the hour that the reader's zone skips", async (t) => {
  t.equal(new Date(clockTimeMs('2025-03-30T02:30:00')).getHours(), 2);
});

t.test('an export is known by its name', async (t) => {
  const names = [
    'WhatsApp-Chat mit Chor.zip',
    'Chat de WhatsApp con Coro.txt',
    'WhatsApp Image.jpg',
    'Scores.zip',
  ];
  t.strictSame(names.map(isExportName), [true, true, false, false]);
});
