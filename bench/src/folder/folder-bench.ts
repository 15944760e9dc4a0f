// Measures a shared folder beside Syncthing: the first sync, how soon a small change arrives, and the CPU time at rest.
// Both run on loopback, with their watchers on.

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TestNode } from '@rockpool/desktop/testing';
import type { Bench } from '../harness/bench.ts';
import { missingPeer, peerVersion } from '../harness/peer-version.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { execute, type StartServer } from '../share/sharing.ts';
import { startAgents } from '../share/with-rockpool.ts';
import { SYNCTHING, startSyncthing } from '../share/with-syncthing.ts';
import { type FolderPair, measureFolder, WATCHED } from './measure-folder.ts';

/** Its default delay is 10 seconds. */
const SYNCTHING_WATCHING = 'rescanIntervalS="3600" fsWatcherEnabled="true" fsWatcherDelayS="1"';

export const folderBench: Bench = {
  name: 'folder',
  summary: 'a shared folder compared to Syncthing: first sync, a small change, CPU time at rest',
  defaultRounds: 1,
  missingRequirement: () => missingPeer(SYNCTHING),
  contestants: async () => [
    {
      key: 'ours',
      description: '`rockpool folders`, two agents, one node',
      measure: (seconds) =>
        withDirectory(async (directory) => {
          const node = await TestNode.start(directory);
          const open = (start: StartServer) => openRockpool(node, directory, start);
          return measureFolder(open, directory, seconds).finally(() => node.stop());
        }),
    },
    {
      key: 'syncthing',
      description: `Syncthing ${await peerVersion(SYNCTHING)}, ${SYNCTHING_WATCHING}`,
      measure: (seconds) =>
        withDirectory((directory) => {
          return measureFolder((start) => openSyncthing(directory, start), directory, seconds);
        }),
    },
  ],
  ratios: [
    { key: 'first', figure: 'firstSeconds', peer: 'syncthing' },
    { key: 'change', figure: 'changeMs', peer: 'syncthing' },
    { key: 'idleCpu', figure: 'idleCpuPercent', peer: 'syncthing' },
    { key: 'memory', figure: 'idleMib', peer: 'syncthing' },
  ],
};

async function openRockpool(
  node: TestNode,
  directory: string,
  start: StartServer,
): Promise<FolderPair> {
  const { sender, receiver, rockpool, servers } = await startAgents(node, directory, start);
  const folders = async (data: string, ...words: string[]) => {
    const { command, args } = rockpool(data, 'folders', ...words, '--json');
    return (await execute(command, args)).stdout;
  };
  const [from, to] = [join(directory, 'from'), join(directory, 'to')];
  await mkdir(from);
  await folders(sender, 'share', from, '--to', 'Bench');
  while (!(await folders(receiver)).includes('offered'));
  await folders(receiver, 'join', 'from', to);
  await writeFile(join(to, '.rockpool/ignore'), `/${WATCHED}\n`);
  const scanned = async () => {
    while (!(await folders(sender)).includes('upToDate'));
  };
  return { from, to, servers, scanned };
}

async function openSyncthing(directory: string, start: StartServer): Promise<FolderPair> {
  const { from, to, servers, scan } = await startSyncthing(directory, start, SYNCTHING_WATCHING);
  await writeFile(join(to.folder, '.stignore'), `/${WATCHED}\n`);
  return { from: from.folder, to: to.folder, servers, scanned: scan, beginScan: scan };
}
