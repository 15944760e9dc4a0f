// Measures how long a large file and a folder of small files take from one command line to another, beside scp, rsync, Syncthing
// and magic-wormhole. Everything runs on loopback, with servers that the bench starts.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestNode } from '@rockpool/desktop/testing';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';
import { missingPeer } from '../harness/peer-version.ts';
import { withDirectory } from '../harness/with-directory.ts';
import { execute, measureSharing, type OpenSharing, writeContent } from './sharing.ts';
import { withRockpool } from './with-rockpool.ts';
import { SSHD, withSsh } from './with-ssh.ts';
import { SYNCTHING, withSyncthing } from './with-syncthing.ts';
import { NEW_NAMESPACE, withWormhole } from './with-wormhole.ts';

/** Convert --seconds to the size. The default of 4 gives 1 GiB and 2,000 files. */
const MIB_PER_SECOND = 256;
const FILES_PER_SECOND = 500;
const PACKAGES =
  'iproute2 openssh-client openssh-server rsync magic-wormhole magic-wormhole-transit-relay python3-magic-wormhole-mailbox-server';
const PEERS = [
  { key: 'scp', version: ['ssh', '-V'], open: withSsh('scp') },
  { key: 'rsync', version: ['rsync', '--version'], open: withSsh('rsync') },
  { key: 'syncthing', version: ['syncthing', '--version'], open: withSyncthing },
  { key: 'wormhole', version: ['wormhole', '--version'], open: withWormhole },
] as const;

/** The directory with the files that all contestants send. */
let content: Promise<string> | undefined;

export const shareBench: Bench = {
  name: 'share',
  summary: '`rockpool send` and `receive`, compared to scp, rsync, Syncthing and magic-wormhole',
  defaultRounds: 3,
  async missingRequirement() {
    const missing = await missingPeer(SYNCTHING);
    if (missing !== undefined) return missing;
    const checks = [
      ...PEERS.map(({ version }) => version),
      ['test', '-x', SSHD],
      ['twist3', 'wormhole-mailbox', '--help'],
      ['twist3', 'transitrelay', '--help'],
      ['unshare', ...NEW_NAMESPACE, 'ip', 'link'],
    ];
    for (const check of checks) {
      if ((await firstLineOf(check).catch(() => undefined)) !== undefined) continue;
      return `"${check.join(' ')}" fails. It needs Linux with user namespaces, and: apt-get install ${PACKAGES}`;
    }
    return undefined;
  },
  async contestants(): Promise<readonly Contestant[]> {
    const peers = PEERS.map(async ({ key, version, open }) => ({
      key,
      description: await firstLineOf(version),
      measure: (seconds: number) => measure(open, seconds),
    }));
    const description = '`rockpool send` and `rockpool receive`, two agents, one node';
    return [{ key: 'ours', description, measure: measureOurs }, ...(await Promise.all(peers))];
  },
  async cleanUp() {
    const directory = await content?.catch(() => undefined);
    content = undefined;
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  },
  ratios: [
    ...PEERS.flatMap(({ key: peer }) =>
      ['large', 'small'].map((size) => ({
        key: `${peer}.${size}`,
        figure: `seconds.${size}`,
        peer,
      })),
    ),
    { key: 'cpuScp', figure: 'cpuPerGib', peer: 'scp' },
  ],
};

async function measure(open: OpenSharing, seconds: number): Promise<Sample> {
  content ??= mkdtemp(join(tmpdir(), 'rockpool-bench-')).then(async (directory) => {
    await writeContent(directory, seconds * MIB_PER_SECOND, seconds * FILES_PER_SECOND);
    return directory;
  });
  const files = await content;
  return withDirectory((directory) => measureSharing(open, files, directory));
}

function measureOurs(seconds: number): Promise<Sample> {
  return withDirectory(async (directory) => {
    const node = await TestNode.start(directory);
    const open: OpenSharing = (...where) => withRockpool(node, ...where);
    return measure(open, seconds).finally(() => node.stop());
  });
}

async function firstLineOf([program = '', ...args]: readonly string[]): Promise<string> {
  const { stdout, stderr } = await execute(program, args);
  return (stdout + stderr).split('\n', 1)[0] ?? '';
}
