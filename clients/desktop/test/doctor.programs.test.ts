// `rockpool doctor --network`, and the agent's reports about devices that it cannot reach.

import type { ClientView } from '@rockpool/client-core';
import { startStunServer } from '@rockpool/stun';
import t from 'tap';
import { ErrorReport } from '../src/features/doctor/service.ts';
import { runCommand } from '../testing/index.ts';
import { shortDirectory } from './kit/short-directory.ts';

t.test('--stun tests the network without an agent', async (t) => {
  const addresses = ['127.0.0.1', '127.0.0.2'];
  const server = await startStunServer({ port: 0, alternatePort: 0, addresses });
  t.teardown(() => server.close());
  const stun = addresses.map((address) => `stun:${address}:${server.port}`).join(',');
  const words = await runCommand(['doctor', '--network', '--stun', stun]);
  t.match(words, { code: 0, errors: '' });
  t.match(words.out, /^good +This network is fine for Rockpool\.\n/);
  t.match(words.out, /^good +No router in between$/m);
  t.match(words.out, /^good +2 of 2 address servers answered$/m);
  t.match(words.out, new RegExp(`^good +stun:127\\.0\\.0\\.2:${server.port} +\\d+ ms$`, 'm'));
  const json = await runCommand(['doctor', '--network', '--stun', stun, '--json']);
  t.match(JSON.parse(json.out), { event: 'network', tone: 'good', router: 'none', peers: [] });
});

t.test(
  'a silent STUN server is a problem of the network or the server, with exit code 1',
  async (t) => {
    const server = await startStunServer({ port: 0, addresses: ['127.0.0.1'] });
    await server.close();
    const stun = `stun:127.0.0.1:${server.port}`;
    const found = await runCommand(['doctor', '--network', '--stun', stun]);
    t.match(found, {
      code: 1,
      out: /^problem +No address server answers\. This network or the server may /,
    });
    t.match(found.out, /another network.*the server to open its UDP\s+ports/s);
  },
);

t.test('wrong options and a missing agent have their own exit codes', async (t) => {
  t.match(await runCommand(['doctor', '--stun', 'stun:x:1']), { code: 2, errors: /--network/ });
  t.match(await runCommand(['doctor', '--network', '--stun', 'turn:x:1']), { code: 2 });
  const env = { ROCKPOOL_AGENT_DATA: shortDirectory(t) };
  const none = await runCommand(['doctor', '--network'], { env });
  t.match(none, { code: 3, errors: /AGENT_NOT_RUNNING/ });
});

t.test('an unreachable device is reported once, and again when it can be reached', async (t) => {
  const error = { code: 'noPath', reason: 'No way.', help: 'Move.' } as const;
  const strict = { ...error, code: 'strictRouters' } as const;
  const report = new ErrorReport();
  const update = (path: string, reason?: object) => {
    const devices = [{ deviceId: 'd2', kind: 'browser', isThis: false, path, error: reason }];
    const members = [{ userId: 'b2', name: 'Ben', devices }];
    const view = { pools: [{ id: 'p1', members }] } as unknown as ClientView;
    return report.update(view).map((update) => update.error?.code ?? 'reached');
  };
  t.same(update('connecting'), []);
  t.same(update('unreachable', error), ['noPath']);
  t.same(update('unreachable', error), []);
  t.same(update('unreachable', strict), ['strictRouters'], 'another reason is reported');
  t.same(update('direct'), ['reached']);
  t.same(update('direct'), []);
  t.same(update('unreachable', error), ['noPath']);
  t.same(update('offline'), []);
  t.same(update('direct'), [], 'not reported after the device was offline');
});
