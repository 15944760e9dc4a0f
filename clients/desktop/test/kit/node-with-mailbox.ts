import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freeTcpPorts, openReverseProxy } from '@rockpool/server';
import { until } from '@rockpool/system/testing';
import { COMMAND, TestNode } from '../../testing/index.ts';

/** A node and a mailbox behind one origin. Unlike `rockpool up`, it does not build the web client. */
export async function startNodeWithMailbox(dir: string, ...mailboxOptions: readonly string[]) {
  const [port = 0, nodePort = 0, mailboxPort = 0] = await freeTcpPorts(3);
  const upstreams = [{ name: '1', port: nodePort }];
  const proxy = await openReverseProxy({ port, upstreams, mailboxPort });
  const args = [
    ...[COMMAND, 'mailbox', `--data=${join(dir, 'mailbox')}`, `--port=${mailboxPort}`],
    ...[`--nodes=http://127.0.0.1:${nodePort}`, '--free-min=1', ...mailboxOptions],
  ];
  const mailbox = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(mailbox, 'exit');
  process.once('exit', () => mailbox.kill('SIGKILL'));
  const node = await TestNode.start(dir, {
    ROCKPOOL_PUBLIC_ORIGIN: proxy.origin,
    ROCKPOOL_HTTP_PORT: `${nodePort}`,
  });
  await until('the mailbox answers', async () => {
    if (mailbox.exitCode !== null) throw new Error(`the mailbox ended with ${mailbox.exitCode}`);
    return (await fetch(`${proxy.origin}/mailbox`)).ok;
  });
  const stop = async () => {
    mailbox.kill('SIGTERM');
    await Promise.all([ended, node.stop(), proxy.close()]);
  };
  return { origin: node.origin, adminFragment: () => node.adminFragment(), stop };
}
