// Tries Rockpool in one container, by the command that earlier releases printed, with a certificate authority in another one.
// Then it grows to three nodes, as docs/operating/other-ways.md describes. No other deployment may be there.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitUntil } from '../waiting.ts';
import type { Deployment } from './deployment.ts';
import { caddyImage } from './lab-engine.ts';
import { blockOf } from './page-commands.ts';

const [NETWORK, VOLUME, TRIAL, AUTHORITY] = ['trial', 'rockpool', 'rockpool', 'trial-authority'];
const TIMEOUT_MS = 100_000;
const CADDYFILE = `{
  skip_install_trust
}
https://acme.test {
  tls internal
  acme_server
}
`;
const ASK = `const { status } = await fetch('https://pool.test/'); console.log(status)`;

export async function checkTrialContainer(cluster: Deployment): Promise<void> {
  const docker = (...args: readonly string[]) => cluster.operator.docker(...args);
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-trial-'));
  const [caddyfile, root] = [join(directory, 'Caddyfile'), join(directory, 'root.crt')];
  await writeFile(caddyfile, CADDYFILE);
  const run = (name: string, alias: string, ...args: readonly string[]) => {
    const where = ['--network', NETWORK, '--network-alias', alias];
    return docker('run', '--detach', '--name', name, ...where, ...args);
  };
  try {
    await docker('network', 'create', '--internal', NETWORK);
    await run(
      AUTHORITY,
      'acme.test',
      '--volume',
      `${caddyfile}:/etc/caddy/Caddyfile:ro`,
      caddyImage(),
    );
    await waitUntil('the authority has a certificate', TIMEOUT_MS, async () => {
      const path = '/data/caddy/pki/authorities/local/root.crt';
      const printed = await docker('exec', AUTHORITY, 'cat', path).catch(() => '');
      await writeFile(root, printed);
      return printed !== '';
    });
    const trust = `--volume ${root}:/root.crt:ro --env NODE_EXTRA_CA_CERTS=/root.crt`;
    const start = `docker run --detach --read-only --network ${NETWORK} --network-alias pool.test ${trust} \
      --name rockpool --volume rockpool:/data --publish 80:80 --publish 443:443 --publish 3478:3478/udp \
      rockpool:0.5.0 up --nodes 1 --data /data --host pool.test --authority https://acme.test/acme/local/directory`;
    await docker('tag', 'rockpool', /rockpool:[\d.]+/.exec(start)![0]);
    await cluster.operator.paste(start);
    await waitUntil('the link is printed', TIMEOUT_MS, async () => {
      return (await docker('logs', TRIAL)).includes('https://pool.test/#admin=');
    });
    assert.equal(await docker('exec', TRIAL, 'node', '--eval', ASK), '200');
    const own = { 'pool.example.org': cluster.host };
    await cluster.operator.paste(
      blockOf('docs/operating/other-ways.md', '## From one container', own),
    );
    await cluster.isHealthy();
  } finally {
    await docker('rm', '--force', TRIAL, AUTHORITY);
    await docker('volume', 'rm', '--force', VOLUME);
    await docker('network', 'rm', NETWORK);
    await rm(directory, { recursive: true });
  }
}
