import Fastify, { LogController } from 'fastify';
import t from 'tap';
import { webClient } from '../src/http/web-client.ts';

const SECRET = 'pWF2AWNwdWJYQQRINXiSqd6CvoeLxyO-95v_'.repeat(8);

t.test('a link with an encoded # is redirected, with its secret in the fragment', async (t) => {
  const webDir = t.testdir({ 'index.html': '<!doctype html><title>Rockpool</title>' });
  const lines: string[] = [];
  const logger = { level: 'debug', stream: { write: (line: string) => void lines.push(line) } };
  const logController = new LogController({ disableRequestLogging: true });
  const app = Fastify({ logger, logController });
  t.teardown(() => app.close());
  await app.register(webClient, { webDir, keptDir: `${webDir}/kept` });
  const locationOf = async (url: string) => (await app.inject({ url })).headers.location;
  t.equal(await locationOf(`/%23${SECRET}`), `/#${SECRET}`);
  t.equal(await locationOf(`/%2523admin=${SECRET}`), `/#admin=${SECRET}`);
  t.equal(await locationOf(`/%23${SECRET}.?fbclid=1`), `/#${SECRET}.`);
  t.equal(await locationOf('/'), undefined);
  t.notMatch(lines.join(), SECRET.slice(0, 36), 'the log does not have it');
});
