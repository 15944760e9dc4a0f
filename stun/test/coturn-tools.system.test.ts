// Tests the server with coturn's clients.
import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { requirePrograms } from '@rockpool/system/testing';
import { attribute, message } from './stun-messages.ts';
import { forEachTransport } from './transports.ts';

requirePrograms({ turnutils_stunclient: 'coturn', turnutils_natdiscovery: 'coturn' });

const TIMEOUT_MS = 20_000;

async function run(program: string, ...args: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(program, args, { timeout: TIMEOUT_MS });
  return stdout;
}

forEachTransport((t, start) => {
  t.test('[STUN-1] turnutils_stunclient learns its address on either family', async (t) => {
    const server = await start({ port: 0, addresses: ['127.0.0.1', '::1'] });
    t.teardown(() => server.close());
    for (const host of server.addresses) {
      const said = await run('turnutils_stunclient', '-p', `${server.port}`, host);
      t.match(said, new RegExp(`UDP reflexive addr: \\[?${host}\\]?:\\d+`));
    }
  });

  t.test('[STUN-19] turnutils_natdiscovery detects this machine’s NAT behaviour', async (t) => {
    const addresses = ['127.0.0.1', '127.0.0.2'];
    const server = await start({ port: 0, alternatePort: 0, addresses });
    t.teardown(() => server.close());
    const said = await run(
      'turnutils_natdiscovery',
      '-m',
      '-f',
      '-p',
      `${server.port}`,
      '127.0.0.1',
    );
    t.match(said, /Endpoint Independent Mapping/);
    t.match(said, /Endpoint Independent Filtering/);
    t.equal(said.match(/RFC 5780 response \d/g)?.length, 4);
  });

  t.test(
    '[STUN-19] RESPONSE-PORT is refused, and the error is sent to the request’s source port',
    async (t) => {
      // This is the second request of turnutils_stunclient to a server with two ports. The tool then listens only at
      // the port in RESPONSE-PORT, without a timeout, and would never end. The test therefore sends the request
      // itself.
      const addresses = ['127.0.0.1', '127.0.0.2'];
      const server = await start({ port: 0, alternatePort: 0, addresses });
      t.teardown(() => server.close());
      const asking = createSocket('udp4').bind(0, '127.0.0.1');
      await once(asking, 'listening');
      t.teardown(() => asking.close());
      const responsePort = attribute(0x0027, Uint8Array.of(0x30, 0x39, 0, 0));
      const change = attribute(0x0003, Uint8Array.of(0, 0, 0, 6));
      asking.send(message(responsePort, change), server.port, '127.0.0.1');
      const [answer] = (await once(asking, 'message')) as [Buffer];
      t.equal(answer.readUInt16BE(0), 0x0111);
      t.equal(answer.subarray(-4).toString('hex'), '00270000', 'UNKNOWN-ATTRIBUTES names it');
    },
  );
});
