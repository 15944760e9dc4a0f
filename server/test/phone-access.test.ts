import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { checkServerIdentity } from 'node:tls';
import t from 'tap';
import { readConfig } from '../src/config.ts';
import { freeTcpPort } from '../src/launcher/free-ports.ts';
import { readLauncherOptions } from '../src/launcher/launcher-options.ts';
import { findPhoneAddress } from '../src/launcher/phone-address.ts';
import { phoneCertificate } from '../src/launcher/phone-certificate.ts';
import { phoneLines } from '../src/launcher/phone-lines.ts';
import { openReverseProxy } from '../src/launcher/reverse-proxy.ts';

const ADDRESS = '127.0.0.2';
const DAY_MS = 86_400_000;

t.test('the address for phones is a private one of a real network', async (t) => {
  const at = (...addresses: string[]) => addresses.map((address) => ({ address }));
  const useless = { lo: at('127.0.0.1'), docker0: at('172.17.0.1'), eth0: at('192.0.2.7', '::1') };
  t.equal(findPhoneAddress(useless), undefined);
  t.equal(findPhoneAddress({ ...useless, eth1: at('10.1.2.3') }), '10.1.2.3');
  t.equal(findPhoneAddress({ eth1: at('10.1.2.3'), wlan0: at('192.168.1.20') }), '192.168.1.20');
});

t.test('nothing is opened to the network unasked, or at a public address', async (t) => {
  const read = (...args: string[]) => readLauncherOptions(args, {});
  t.equal(read().phoneAddress, undefined);
  t.equal(read('--phone-address', '192.168.1.20').phoneAddress, '192.168.1.20');
  for (const wrong of ['0.0.0.0', '192.0.2.7', '127.0.0.1', '::', 'laptop']) {
    t.throws(() => read('--phone-address', wrong), { message: /on a local network/ }, wrong);
  }
  t.throws(() => read('--phone', '--host', 'pool.example.org'), { message: /Leave out --phone/ });
});

t.test('[CFG-3] the origin for phones is an IP address with https', async (t) => {
  const read = (ROCKPOOL_PHONE_ORIGIN: string) =>
    readConfig({ ROCKPOOL_HOST: 'pool.example.org', ROCKPOOL_PHONE_ORIGIN }, {});
  t.match(read('https://10.0.0.2:8080'), { config: { phoneOrigin: 'https://10.0.0.2:8080' } });
  for (const wrong of ['http://10.0.0.2', 'https://a.example', 'https://10.0.0.2/a', '10.0.0.2']) {
    t.equal(read(wrong).ok, false, wrong);
  }
});

t.test(
  'the certificate is kept until it nearly ends, without the key of its authority',
  async (t) => {
    const dataDir = t.testdir();
    const on = async (day: number) => (await phoneCertificate(dataDir, ADDRESS, day * DAY_MS)).cert;
    const serial = async (day: number) => new X509Certificate(await on(20_000 + day)).serialNumber;
    const first = await serial(0);
    const [name = ''] = readdirSync(join(dataDir, 'certificate'));
    const path = join(dataDir, 'certificate', name);
    t.equal(statSync(path).mode & 0o777, 0o600);
    t.equal(readFileSync(path, 'utf8').match(/BEGIN PRIVATE KEY/g)?.length, 1);
    t.equal(new X509Certificate(await on(20_000)).ca, false, 'the stored key can certify nothing');
    t.equal(await serial(700), first);
    const renewed = await serial(790);
    t.not(renewed, first);
    writeFileSync(path, 'damaged');
    t.not(await serial(790), renewed);
  },
);

t.test('a phone that has installed the certificate reaches a node without a warning', async (t) => {
  const node = createServer((request, response) => response.end(request.url));
  await once(node.listen(0, '127.0.0.1'), 'listening');
  const upstreams = [{ name: '1', port: (node.address() as AddressInfo).port }];
  const proxy = await openReverseProxy({ port: await freeTcpPort(), upstreams });
  t.teardown(async () => {
    await proxy.close();
    node.close().closeAllConnections();
  });
  const certificate = await phoneCertificate(t.testdir(), ADDRESS, Date.now());
  const origin = await proxy.openForPhones(ADDRESS, certificate);
  t.equal(origin, `https://${ADDRESS}:${proxy.port}`);
  const ask = async (path: string, headers = {}) => {
    const asked = get(origin + path, {
      headers,
      ca: certificate.authority.toString(),
      checkServerIdentity: (_name, peer) => checkServerIdentity(ADDRESS, peer),
    });
    const response: IncomingMessage = (await once(asked, 'response'))[0];
    return { status: response.statusCode, body: await buffer(response) };
  };
  t.equal(String((await ask('/n/1/a')).body), '/a');
  t.same((await ask('/rockpool.crt')).body, certificate.authority.raw);
  t.equal((await ask('/', { host: 'localhost' })).status, 421);
  const typed = await fetch(`http://${ADDRESS}:${proxy.port}`, { redirect: 'manual' });
  t.equal(typed.headers.get('location'), `${origin}/`, 'an address typed without https leads on');
});

t.test('a terminal shows the address as a QR code, a log does not', async (t) => {
  const access = {
    origin: 'https://192.168.1.20:8080',
    fingerprint: 'AB:CD',
    serverFingerprint: '12:34',
  };
  t.match(
    phoneLines(access, true).join('\n'),
    /opens https:..192.168.1.20:8080\n.*█.*12 34.*AB CD/s,
  );
  t.notMatch(phoneLines(access, false).join('\n'), /█/);
});
