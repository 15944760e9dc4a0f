// What the agent prints for a person.

import { InputLines, type Terminal } from '@rockpool/cli';
import type { ClientView } from '@rockpool/client-core';
import t from 'tap';
import { TextScreen } from '../src/cli/text-screen.ts';

const VIEW: ClientView = {
  stage: 'signedIn',
  capabilities: { usable: true, thisDevice: false, phone: false, securityKey: false },
  arrival: { kind: 'none' },
  server: { status: 'offline', nodes: [], unclaimed: false },
  pools: [],
  notices: [],
};

t.test('the agent says once that another Rockpool answers, and how to use it', async (t) => {
  const printed: string[] = [];
  const terminal: Terminal = {
    out: (text) => void printed.push(text),
    error: (text) => void printed.push(text),
    interactive: false,
    columns: () => 80,
    input: (async function* () {})(),
  };
  const screen = new TextScreen(terminal, new InputLines(terminal.input), 'http://localhost:8080');
  screen.status(VIEW);
  t.same(printed.splice(0), ['No server can be reached; retrying.']);
  const server = { ...VIEW.server, isOtherCluster: true as const };
  screen.status({ ...VIEW, server });
  screen.status({ ...VIEW, server: { ...server, status: 'connecting' } });
  t.match(printed, [
    /^Another Rockpool answers at .*\n.*\n {2}rockpool agent --server http:\/\/localhost:8080 --data DIR$/,
    'Another Rockpool answers at this address.',
  ]);
  t.equal(printed.length, 2);
  screen.close();
});

t.test('the agent says once that its sign-in will end, and that it has ended', async (t) => {
  const printed: string[] = [];
  const screen = new TextScreen(
    {
      out: (text) => void printed.push(text),
      error: (text) => void printed.push(text),
      interactive: false,
      columns: () => 80,
      input: (async function* () {})(),
    },
    new InputLines((async function* () {})()),
    'http://localhost:8080',
  );
  const me = {
    accountId: '00',
    userId: '1',
    name: 'Ada',
    hue: 1,
    deviceId: '2',
    hidesAddress: false,
    devices: [],
    passkeys: [],
    signInWarning: 'This device could not renew its sign-in.',
  };
  for (let time = 0; time < 2; time++) screen.status({ ...VIEW, me });
  t.equal(printed.filter((line) => line === me.signInWarning).length, 1);
  screen.status({ ...VIEW, me, server: { ...VIEW.server, isSuspended: true } });
  t.match(printed.at(-1), `Your account ${me.accountId} is suspended: ask`);
  screen.status({ ...VIEW, me, server: { ...VIEW.server, isBehind: true } });
  t.match(printed.at(-1), 'The servers have lost recent changes');
  screen.signInEnded(Date.UTC(2027, 2, 18));
  t.match(printed.at(-1), /signed in until 2027-03-18\. Add it to your account again/);
  screen.close();
});
