import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { COMMAND_PATH } from '@rockpool/cli';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPorts } from '../src/launcher/free-ports.ts';
import { certificateOf } from './kit/certificates.ts';

t.test('rockpool relay follows its certificate, and restarts coturn', async (t) => {
  const [old, next] = [await certificateOf('localhost'), await certificateOf('localhost')];
  const cwd = t.testdir({ secret: 's'.repeat(32), 'tls.pem': `${old.key}\n${old.cert}` });
  const [port, tlsPort] = await freeTcpPorts(2);
  const line = `relay --host localhost --cluster-secret-file secret --port ${port} --certificate tls.pem --tls-port ${tlsPort}`;
  let printed = '';
  const start = () => {
    const child = spawn(process.execPath, [COMMAND_PATH, ...line.split(' ')], { cwd });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        printed += chunk;
      });
    t.teardown(() => void child.kill());
    return child;
  };
  const serves = (ca: string) => {
    const socket = connect({ host: '127.0.0.1', port: tlsPort, servername: 'localhost', ca });
    return once(socket, 'secureConnect').then(
      () => Boolean(socket.destroy()),
      () => false,
    );
  };
  const relay = start();
  await until(() => serves(old.cert));
  writeFileSync(join(cwd, 'tls.pem'), `${next.key}\n${next.cert}`);
  t.same(await once(start(), 'close'), [1, null]);
  t.match(printed, 'RELAY_PORT_IN_USE');
  await until(() => serves(next.cert));
  t.notMatch(printed, 'stopped', 'a new certificate ends no call');
  process.kill(Number(/pid (\d+)/.exec(printed)?.[1]), 'SIGKILL');
  await until(() => /stopped.*pid/s.test(printed) && serves(next.cert));
  relay.kill();
  t.same(await once(relay, 'close'), [0, null]);
  t.notOk(await serves(next.cert));
});
