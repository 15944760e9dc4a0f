import t from 'tap';
import { manualPage } from '../src/man-command.ts';

t.test('the manual page has each command, and no text of it is a request', async (t) => {
  const usage = "rockpool send FILE… --to 'a\\b'\n.hidden";
  const send = { name: 'send', summary: 'offers files', usage, run: async () => 0 };
  t.same(
    manualPage([{ title: 'A device:', commands: [send] }])
      .split('\n')
      .slice(5),
    [
      '.SH A DEVICE',
      '.SS rockpool send',
      'offers files',
      '.PP',
      '.nf',
      'rockpool send FILE\\[u2026] \\-\\-to \\(aqa\\eb\\(aq',
      '\\&.hidden',
      '.fi',
    ],
  );
});
