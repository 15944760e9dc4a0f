// Which server the agent uses at its start. The servers in these tests answer 404 to every request.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { chooseServer, saveServer } from '../src/platform/settings.ts';
import { AgentProcess } from '../testing/index.ts';
import { shortDirectory } from './kit/short-directory.ts';

async function server(t: Test): Promise<string> {
  const httpServer = createServer((_, response) => response.writeHead(404).end());
  t.teardown(() => httpServer.close());
  await once(httpServer.listen(0, 'localhost'), 'listening');
  return `http://localhost:${(httpServer.address() as AddressInfo).port}`;
}

t.test('an agent without an account can change its server', async (t) => {
  const [mistyped, right] = [await server(t), await server(t)];
  const directory = join(shortDirectory(t), 'agent');
  const agent = await AgentProcess.on(directory);
  for (const origin of [mistyped, right]) {
    agent.start('--server', origin);
    await agent.event('status');
    t.equal(await agent.end('SIGTERM'), 0);
  }
  t.equal(await chooseServer(directory, undefined, async () => false), right);
});

t.test('a linked device cannot change its server', async (t) => {
  const directory = t.testdir();
  const [own, other] = ['https://own.example', 'https://other.example'];
  await saveServer(directory, own);
  const hasAccount = async () => true;
  t.equal(await chooseServer(directory, own, hasAccount), own);
  t.equal(await chooseServer(directory, undefined, hasAccount), own);
  await t.rejects(chooseServer(directory, other, hasAccount), { code: 'AGENT_SERVER_OTHER' });
});
