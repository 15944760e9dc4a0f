// magic-wormhole with its own mailbox server and transit relay. It would listen on all addresses and connect to those of the
// machine, so all of it runs in a network namespace that has only loopback. There its ends connect directly.

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type OpenSharing, runTogether, untilPrinted } from './sharing.ts';

export const NEW_NAMESPACE = ['--user', '--map-root-user', '--net'];
const [MAILBOX_PORT, RELAY_PORT] = [4000, 4001];
const SERVERS = [
  ['--relay-url', `ws://127.0.0.1:${MAILBOX_PORT}/v1`],
  ['--transit-helper', `tcp:127.0.0.1:${RELAY_PORT}`],
].flat();

export const withWormhole: OpenSharing = async (directory, start) => {
  const script = 'ip link set lo up && echo ready && exec sleep infinity';
  const holder = await start({ command: 'unshare', args: [...NEW_NAMESPACE, 'sh', '-c', script] });
  await untilPrinted(holder, 'ready');
  const enter = [
    'nsenter',
    '--target',
    `${holder.pid}`,
    '--user',
    '--net',
    '--preserve-credentials',
  ];
  const serve = async (plugin: string, port: number) => {
    const args = [plugin, `--port=tcp:${port}:interface=127.0.0.1`];
    const server = await start({ enter, command: 'twist3', args, directory });
    await untilPrinted(server, `starting on ${port}`);
    return server;
  };
  const servers = await Promise.all([
    serve('wormhole-mailbox', MAILBOX_PORT),
    serve('transitrelay', RELAY_PORT),
  ]);
  const into = join(directory, 'into');
  await mkdir(into);
  const wormhole = (action: string, ...args: string[]) => {
    return {
      enter,
      command: 'wormhole',
      args: [...SERVERS, action, '--hide-progress', ...args],
      directory: into,
    };
  };
  let codes = 0;
  const share = (path: string) => {
    const code = `${++codes}-bench-code`;
    return runTogether(
      wormhole('send', '--code', code, path),
      wormhole('receive', '--accept-file', code),
    );
  };
  return { into, servers, share };
};
