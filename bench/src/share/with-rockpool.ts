// Two agents and a node, used with `rockpool send` and `rockpool receive` as people use them.

import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { COMMAND, type TestNode } from '@rockpool/desktop/testing';
import { AGENT_MAIN, PASSPHRASE } from '../transfer/agent-settings.ts';
import { runTogether, type Sharing, type StartServer, untilPrinted } from './sharing.ts';

const ROCKPOOL = join(dirname(COMMAND), 'rockpool.cjs');

/** The caller must stop the node. */
export async function startAgents(node: TestNode, directory: string, start: StartServer) {
  const [sender, receiver] = [join(directory, 'a'), join(directory, 'b')];
  await createAccounts(await node.firstAdminLink(), [sender, receiver], start);
  const passphrase = join(directory, 'passphrase');
  await writeFile(passphrase, PASSPHRASE);
  const rockpool = (data: string, ...args: string[]) => ({
    command: process.execPath,
    args: [ROCKPOOL, ...args, '--data', data],
    environment: { ROCKPOOL_PASSPHRASE_FILE: passphrase },
  });
  const servers = await Promise.all(
    [sender, receiver].map((data) =>
      start(rockpool(data, 'agent', '--json', '--server', node.origin)),
    ),
  );
  await Promise.all(servers.map((agent) => untilPrinted(agent, '"online":1')));
  return { sender, receiver, passphrase, rockpool, servers };
}

export async function withRockpool(...where: Parameters<typeof startAgents>): Promise<Sharing> {
  const { sender, receiver, passphrase, rockpool, servers } = await startAgents(...where);
  const [, directory] = where;
  const into = join(directory, 'into');
  const share = (path: string) =>
    runTogether(
      rockpool(sender, 'send', path, '--to', 'Bench'),
      rockpool(receiver, 'receive', '--into', into),
    );
  // The agents are connected once a file has arrived.
  await share(passphrase);
  return { into, servers, share };
}

/** The program that makes them has a fake passkey, which `rockpool agent` lacks. */
async function createAccounts(firstLink: string, directories: string[], start: StartServer) {
  const members = [];
  let link = firstLink;
  for (const data of directories) {
    const member = await start({
      command: process.execPath,
      args: [AGENT_MAIN, data],
      servesCalls: true,
    });
    await member.call('start', link);
    if (members.push(member) === 1) link = await member.call('createPool');
  }
  await Promise.all(members.map((member) => member.call('connected')));
  await Promise.all(members.map((member) => member.stop()));
}
