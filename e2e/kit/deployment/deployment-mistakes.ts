// Makes an operator's mistakes in .env, and checks that the cluster goes on.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { Deployment } from './deployment.ts';
import type { Settings } from './operator.ts';

/** ./apply names each mistake, and restarts nothing. The cluster must have an account. */
export async function checkApplyRefuses({ operator }: Deployment): Promise<void> {
  const other = createServer().listen(0, '127.0.0.1').unref();
  await once(other, 'listening');
  const mistakes: readonly [Settings, RegExp][] = [
    [{ ROCKPOOL_RELAY: 'y' }, /must be yes or no/],
    [{ ROCKPOOL_MAILBOX_QUOTA: 'plenty' }, /whole number of megabytes/],
    [{ RELAY_SECRT: 'secret' }, /Did you mean RELAY_SECRET/],
    [{ ROCKPOOL_HOST: 'rockpol.localhost' }, /CLI_HOST_CHANGED/],
    [{ ROCKPOOL_BACKUP_DIR: './not-mounted' }, /No backup can be written/],
    [{ FRONT_DOOR_HTTPS: '127.0.0.1:8443' }, /ROCKPOOL_PUBLIC_ORIGIN=https:\S+:8443/],
    [{ ROCKPOOL_PUBLIC_ORIGIN: 'https://rockpool.localhost:8443' }, /set FRONT_DOOR_HTTPS too/],
    [{ ROCKPOOL_DISK_FREE_MIN: '9999999' }, /count megabytes/],
    [{ FRONT_DOOR_HTTP: `127.0.0.1:${(other.address() as AddressInfo).port}` }, /already in use/],
  ];
  const running = (await operator.compose('ps', '--quiet')).split('\n');
  const processes = () => operator.docker('inspect', '--format', '{{.State.Pid}}', ...running);
  const before = await processes();
  for (const [settings, words] of mistakes) {
    const undo = await operator.configure(settings);
    await assert.rejects(operator.apply(), words).finally(undo);
    assert.equal(await processes(), before);
  }
  other.close();
}

/** `docker compose up` fails, the logs say why, and all services are back. Leaves .env as it was. */
export async function checkUpFallsBack(
  cluster: Deployment,
  settings: Settings,
  words: RegExp,
): Promise<void> {
  const { operator } = cluster;
  const undo = await operator.configure(settings);
  await assert.rejects(operator.paste('docker compose up --detach'), /"settings-accepted" didn't/);
  assert.match(await operator.compose('logs', 'settings', 'init'), words);
  await cluster.isHealthy();
  for (const node of cluster.nodes) assert.ok(await cluster.isReady(node));
  const variables = await cluster.exec('node-1', 'cat', '/proc/1/environ');
  assert.doesNotMatch(
    variables,
    /ROCKPOOL_MAILBOX/,
    'a node of an earlier release would not start',
  );
  await undo();
}
