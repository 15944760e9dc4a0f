// Puts the deployment behind proxies that run in containers, as docs/operating/proxies.md describes.
import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitUntil } from '../waiting.ts';
import type { Deployment } from './deployment.ts';
import { caddyImage } from './lab-engine.ts';
import { blockOf, inlineOf, settingsOf } from './page-commands.ts';

const COMPOSE_PAGE = 'docs/operating/other-ways.md';
const PAGE = 'docs/operating/proxies.md';
const SERVES_TIMEOUT_MS = 60_000;
/** As in Tailscale: Rockpool's reverse proxy trusts other proxies there only by a setting. */
const SUBNET = '100.64.77.0/24';
const RUN = 'docker run --detach --name proxy --network proxy --publish 127.0.0.1:443:443';

/** Moves Rockpool's reverse proxy into the network `proxy`. */
export async function joinProxyNetwork(cluster: Deployment): Promise<void> {
  const { operator, host } = cluster;
  await operator.docker('network', 'create', '--subnet', SUBNET, 'proxy');
  const override = blockOf(COMPOSE_PAGE, '## A proxy in a container', { 'pool.example.org': host });
  await writeFile(join(operator.deploy, 'docker-compose.override.yml'), override);
  await cluster.change(
    settingsOf(
      blockOf(COMPOSE_PAGE, 'Behind [your reverse') + blockOf(PAGE, '**On another machine,**'),
    ),
  );
  const running = await cluster.exec('front-door', 'cat', '/config/caddy/autosave.json');
  assert.match(running, /"trusted_proxies":\[[^\]]*"100\.64\.0\.0\/10"/);
}

/** Removes Rockpool's reverse proxy too, which is in that network. */
export async function removeProxyNetwork({ operator }: Deployment): Promise<void> {
  await operator.compose('rm', '--stop', '--force', 'front-door');
  await operator.docker('network', 'rm', 'proxy');
  await rm(join(operator.deploy, 'docker-compose.override.yml'));
}

/**
 * Each resolves to the arguments of its container. Both show the certificate of Rockpool's reverse proxy, which the
 * browsers trust.
 */
export const PROXIES = {
  async Traefik({ operator, host }: Deployment) {
    const stored = `/data/caddy/certificates/local/${host}/${host}`;
    const tls = `tls: { certificates: [{ certFile: ${stored}.crt, keyFile: ${stored}.key }] }`;
    await writeFile(join(operator.deploy, 'proxy.conf'), tls);
    return `--volume "$(command -v traefik):/traefik:ro" --volume ./proxy.conf:/tls.yml:ro \
      --volume ${operator.directory}/docker.sock:/var/run/docker.sock debian:bookworm-slim /traefik \
      --entrypoints.websecure.address=:443 --providers.docker.exposedbydefault=false --providers.file.filename=/tls.yml \
      --global.checknewversion=false --global.sendanonymoususage=false`;
  },
  async Caddy({ operator, host }: Deployment) {
    const own = {
      'pool.example.org': host,
      '127.0.0.1:8081': inlineOf(COMPOSE_PAGE, 'Any other proxy'),
    };
    await writeFile(join(operator.deploy, 'proxy.conf'), blockOf(PAGE, '## Caddy', own));
    return `--volume ./proxy.conf:/etc/caddy/Caddyfile:ro ${caddyImage()}`;
  },
};

export async function behindProxy(
  cluster: Deployment,
  container: string,
  use: () => Promise<void>,
): Promise<void> {
  const { operator } = cluster;
  try {
    await operator.paste(`${RUN} --volume rockpool-caddy-data:/data ${container}`);
    await waitUntil('the proxy serves', SERVES_TIMEOUT_MS, () => {
      return cluster.isReady(1).catch(() => false);
    });
    await use();
  } catch (cause) {
    throw new Error(`${cause}\n${await operator.paste('docker logs --tail 20 proxy')}`, { cause });
  } finally {
    await operator.docker('rm', '--force', 'proxy');
  }
}
