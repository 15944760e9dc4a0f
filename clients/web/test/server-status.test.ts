import type { ServerView } from '@rockpool/client-core';
import t from 'tap';
import type * as ServerStatus from '../src/shell/rail/server-status.tsx';
import { importFromPage } from './page-modules.ts';

const { serversInWords } = await importFromPage<typeof ServerStatus>(
  'shell/rail/server-status.tsx',
);

t.test('a device without a network says so, and does not blame the servers', async (t) => {
  const words = (origin: string, onLine: boolean) => {
    Object.assign(globalThis, { location: new URL(origin) });
    Object.assign(navigator, { onLine });
    return serversInWords({ status: 'offline' } as ServerView);
  };
  t.match(words('https://pool.example', false), /^You are offline\./);
  t.match(words('https://pool.example', true), /^No server/);
  t.match(words('http://localhost:8080', false), /^No server/, 'this computer needs no network');
});
