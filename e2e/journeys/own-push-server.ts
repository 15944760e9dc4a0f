// Follows "Your own push server" of docs/operating/push.md with a real ntfy. The journey takes the part of the phone's ntfy app.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createTestSubscription } from '@rockpool/protocol/testing';
import { freeTcpPorts } from '@rockpool/server';
import { openProfile } from '../kit/browser/browser.ts';
import { NotifiedBrowser } from '../kit/devices/notified-browser.ts';
import { isOnPath } from '../kit/is-on-path.ts';
import { type ClusterTest, journey, requires, runOnServers, tags } from '../kit/journey.ts';
import { Person } from '../kit/person.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';
import { becomes } from '../kit/waiting.ts';

const run = promisify(execFile);
const PAGE = join(import.meta.dirname, '..', '..', 'docs', 'operating', 'push.md');
const PASSWORD = randomBytes(12).toString('hex');

requires(async () =>
  (await isOnPath('ntfy')) ? undefined : 'there is no ntfy (Debian 13 and conda-forge have it)',
);

journey(
  "a closed browser is woken through the operator's own ntfy",
  tags({ tier: 'nightly' }),
  async ({ directory, running }) => {
    const [port] = await freeTcpPorts(1);
    const origin = `http://127.0.0.1:${port}`;
    const env = {
      ...{
        PATH: process.env['PATH'],
        NTFY_BASE_URL: origin,
        NTFY_LISTEN_HTTP: `127.0.0.1:${port}`,
      },
      ...{ NTFY_AUTH_FILE: join(directory, 'users.db'), NTFY_AUTH_DEFAULT_ACCESS: 'deny-all' },
    };
    const server = spawn('ntfy', ['serve'], { env, stdio: 'ignore' });
    const ended = once(server, 'exit');
    running.defer(async () => void (server.kill() && (await ended)));
    await becomes(() => fetch(`${origin}/v1/health`).then(Boolean, () => false), true);
    const [, rule = ''] = /`(ntfy access [^`]+)`/.exec(await readFile(PAGE, 'utf8')) ?? [];
    const commands = `ntfy user add --role=admin phone; ${rule}`;
    await run('sh', ['-ec', commands], { env: { ...env, NTFY_PASSWORD: PASSWORD } });
    const cluster = await RunningCluster.start({
      nodes: 1,
      env: { ROCKPOOL_PUSH_SERVICES: origin },
    });
    await runOnServers(cluster, (test) => runSteps(test, origin, directory));
  },
);

async function runSteps(test: ClusterTest, origin: string, directory: string): Promise<void> {
  // The names of UnifiedPush have this form.
  const topic = `${origin}/up${randomBytes(6).toString('hex')}`;
  const service = { subscribe: () => createTestSubscription(`${topic}?up=1`), unsubscribe() {} };
  const profile = await openProfile(join(directory, 'profile'));
  const browser = await NotifiedBrowser.attach(profile, test.cluster.origin, service);
  const [ada, ben] = [await test.person('ada'), await Person.in(profile, 'ben')];
  test.defer(() => profile.close());
  const stored = async (): Promise<{ message: string; encoding: BufferEncoding }[]> => {
    const headers = { authorization: `Basic ${btoa(`phone:${PASSWORD}`)}` };
    const lines = await (await fetch(`${topic}/json?poll=1`, { headers })).text();
    return lines.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
  };
  const deliver = async (count: number) => {
    await becomes(async () => (await stored()).length, count);
    const { message = '', encoding } = (await stored()).at(-1) ?? {};
    const body = Buffer.from(message, encoding);
    assert.ok(!body.includes('tide'));
    await browser.deliverBytes(browser.subscription?.decrypt(body) ?? new Uint8Array());
  };
  await test.step('a test notification tries the whole way', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Harbour');
    await ada.rename('Ada');
    await ben.joinAsNewcomer(await ada.invite());
    await ada.isConnectedTo(1);
    await ada.say('before');
    await ben.press('Turn on notifications');
    await ben.openSetting('Notifications');
    await ben.page.getByText('Also while Rockpool is closed').waitFor();
    await ben.press('Send a test notification');
    await deliver(1);
    await ben.page.getByText('It has arrived').waitFor();
    await ben.page.keyboard.press('Escape');
  });
  await test.step('a message reaches the closed browser, and ntfy cannot read it', async () => {
    // Ada has the subscription once she has a message that was written after it.
    await ben.say('I am off');
    await ada.reads('I am off');
    await ben.open('about:blank');
    await ada.list('Members').getByText('Offline').first().waitFor();
    await ada.say('the tide is turning');
    await deliver(2);
    await browser.shows('Harbour | Ada: the tide is turning');
  });
}
