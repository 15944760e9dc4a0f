// What commands and the agent say about paths through members, the quota and reports, with a simulated network.

import { InputLines, type Terminal } from '@rockpool/cli';
import type { ClientView, Rockpool } from '@rockpool/client-core';
import {
  deviceOf,
  relayedPair,
  type TestClient,
  type TestDevice,
} from '@rockpool/client-core/testing';
import t, { type Test } from 'tap';
import { startControlServer } from '../src/agent/control-server.ts';
import type { Notice } from '../src/agent/running-features.ts';
import { JsonScreen } from '../src/cli/json-screen.ts';
import { TextScreen } from '../src/cli/text-screen.ts';
import { start as startDoctor } from '../src/features/doctor/service.ts';
import { start as startPools } from '../src/features/pools/service.ts';
import { handlerOf } from './kit/request-handler.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';

const { world, relay, relayPlace, a, b, places } = await relayedPair();
for (const [client, name] of [
  [relay, 'Ada'],
  [a, 'Ben'],
  [b, 'Cem'],
] as const) {
  await client.succeeds(client.rockpool.renameMe(name, 1));
  await client.succeeds(client.rockpool.renameDevice('Pi'));
}
await world.time.pass(2_000);
t.teardown(() => Promise.all([relay, a, b].map((client) => client.stop())));

async function commandsOf(t: Test, client: TestClient, rockpool: Rockpool = client.rockpool) {
  const data = shortDirectory(t);
  const place: TestDevice = places.get(client) ?? relayPlace;
  const handle = await handlerOf(rockpool, place, world.time);
  const control = await startControlServer(data, (...args) => world.time.settled(handle(...args)));
  t.teardown(() => control.close());
  return (...args: string[]) => runHere(data, args);
}

function screens() {
  const printed: string[] = [];
  const print = (text: string) => void printed.push(text);
  const input = (async function* () {})();
  const terminal: Terminal = {
    out: print,
    error: print,
    interactive: false,
    columns: () => 80,
    input,
  };
  const lines = new InputLines(input);
  return { printed, both: [new TextScreen(terminal, lines, ''), new JsonScreen(terminal, lines)] };
}

t.test('a path through a member is named wherever paths are shown', async (t) => {
  const run = await commandsOf(t, a);
  const { out } = await run('pools', 'show', 'harbour');
  t.match(out, /Ada \(Pi\) +direct.*\nCem \(Pi\) +connected through Ada \(Pi\), \d+ ms\n/);
  const through = { deviceId: deviceOf(relay), name: 'Pi', person: { name: 'Ada' } };
  const [shown] = (await run('pools', 'show', 'harbour', '--json')).events;
  t.match(shown.members[2].connections, [{ path: 'relayed', through }]);
  t.match(
    (await run('doctor', '--network')).out,
    /Cem, \w+\n +Connected through Ada \(Pi\) · \d+ ms/,
  );

  const { printed, both } = screens();
  const notices: Notice[] = [];
  const doctor = startDoctor({ tell: (notice) => notices.push(notice) });
  const error = { code: 'ownBlocked', reason: '', help: '' } as const;
  const members = a.pool.members.map((it, at) => ({
    ...it,
    devices: it.devices.map((device) => (at === 2 ? { ...device, error } : device)),
  }));
  doctor.onView?.({ ...a.view, pools: [{ ...a.pool, members }] });
  doctor.onView?.(a.view);
  for (const screen of both) for (const notice of notices.slice(1)) screen.notice(notice);
  t.equal(printed[0], 'Harbour  A device of Cem can be reached again, connected through Ada (Pi).');
  t.match(JSON.parse(printed[1] ?? ''), { event: 'reached', through });
});

t.test('the quota is shown with who uses it, and is set in any form of a size', async (t) => {
  const run = await commandsOf(t, relay);
  const { out } = await run('relaying');
  t.match(out, /^This device has relayed .* of 5(\.0)? GB today\./);
  t.match(out, /now:\n {2}Harbour: (Ben|Cem) \(Pi\) and (Ben|Cem) \(Pi\)\n$/);
  const sizes = { '2GB': 2e9, '1,5 gib': 1.5 * 2 ** 30, '1,500 megabytes': 1.5e9, OFF: 0, 0: 0 };
  for (const [size, bytesPerDay] of Object.entries(sizes)) {
    const { events } = await run('relaying', '--quota', size, '--json');
    t.match(events, [{ event: 'relaying', bytesPerDay, pause: bytesPerDay ? undefined : 'off' }]);
  }
  t.match((await run('relaying')).out, /^This device relays nothing/);
  t.match((await run('relaying', '--quota', '1 byte')).out, /Paused until \d{4}-.*used up/);
  for (const wrong of [['--quota', '5'], ['--quota', 'none'], ['--quota='], ['off']]) {
    t.match(await run('relaying', ...wrong), { code: 2, errors: /such as.* 2GB/ });
  }
});

t.test('an owner is told of a report once, and can dismiss it', async (t) => {
  const person = relay.pool.members[1] ?? { userId: '', name: '', hue: 0 };
  const deviceName = 'Pi\u001b[2J';
  let reports = [{ id: 'r', kind: 'forged' as const, person, deviceId: deviceOf(a), deviceName }];
  const view = (): ClientView => ({ ...relay.view, pools: [{ ...relay.pool, reports }] });
  const run = await commandsOf(t, relay, {
    ...relay.rockpool,
    view,
    async dismissReport(_, id) {
      reports = reports.filter((it) => it.id !== id);
      return { ok: true, value: undefined };
    },
  });
  const report = { kind: 'forged', from: { name: 'Ben' }, device: deviceOf(a), isRemovable: true };
  t.match((await run('pools', '--json')).events, [{ event: 'pool', reports: [report] }]);
  const { errors } = await run('pools');
  t.match(errors, /^Harbour {2}A device of Ben \(Pi.*\) has signed a message in the name of/);
  t.match(errors, /To remove Ben: rockpool pools remove \w{8} \w{8}\n/);
  t.notMatch(errors, '\u001b');

  const { printed, both } = screens();
  const tell = (notice: Notice) => {
    for (const screen of both) screen.notice(notice);
  };
  const pools = startPools({ tell });
  pools.onView?.(view());
  pools.onView?.(view());
  t.equal(printed.length, 2);
  t.equal(printed[0], errors);
  t.match(JSON.parse(printed[1] ?? ''), { event: 'report', pool: { name: 'Harbour' }, ...report });

  t.match(await run('pools', 'dismiss', 'harbour', 'cem'), {
    code: 1,
    errors: /reports about Ben/,
  });
  const suggested = errors.split('rockpool ').at(-1)?.split(' ') ?? [];
  t.match(await run(...suggested), { code: 0, errors: /about Ben are dismissed/ });
  t.same(reports, []);
});
