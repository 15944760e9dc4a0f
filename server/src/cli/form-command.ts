// `rockpool form`: permits empty nodes, which wait for this command, to bootstrap a cluster once: a new one, or one
// restored from a backup.

import { resolve } from 'node:path';
import { command, type Terminal, UsageError } from '@rockpool/cli';
import { type FormingResult, formingPorts, permitForming } from '@rockpool/cluster';
import { secretKeysIn } from '../backup/open-backup.ts';
import { loadConfig } from '../config.ts';
import { encodeOrder, type Restoring } from '../forming/founding.ts';
import { operatorMessage } from '../operator-errors.ts';
import { printProblems } from './config-command.ts';
import { GRACE_OPTION, graceMessage, readGrace } from './grace-period.ts';
import { KEY_OPTION, readFailure } from './verify-command.ts';

const TIMEOUT_SECONDS = '600';

const TIMEOUT_MESSAGES = {
  no: 'No cluster was founded. Run this command again when all nodes are running.',
  perhaps:
    'A node was told to found the cluster, and may still be doing it. rockpool status on the nodes shows the outcome.',
  yes: 'The cluster is founded, but not all nodes have joined yet. They keep trying, and their logs say why.',
};

export const formCommand = command({
  name: 'form',
  summary: 'lets empty nodes that wait for each other found a cluster, once',
  forms: ['[--new] [--timeout]', '--restore [--key] [--grace] [--timeout]'],
  options: {
    new: { help: 'founds an empty cluster even if a node sees backups' },
    restore: {
      value: 'FILE',
      help: 'begins with this backup, a path on the node with the lowest address',
    },
    key: KEY_OPTION,
    grace: GRACE_OPTION,
    timeout: { value: 'SECONDS', help: `how long to wait for the nodes [${TIMEOUT_SECONDS}]` },
  },
  notes:
    'It needs the settings of a node, and reaches the nodes by ROCKPOOL_CLUSTER_NODES. If they have a cluster, it changes nothing.',
  async run({ env, terminal, stopped, options }) {
    const { restore, key, grace, timeout = TIMEOUT_SECONDS } = options;
    if (!/^[1-9]\d{0,5}$/.test(timeout)) throw new UsageError('--timeout takes seconds');
    if (restore === undefined && (key ?? grace) !== undefined)
      throw new UsageError('--key and --grace need --restore');
    const graceMs = readGrace(grace);
    const loaded = loadConfig(env);
    if (!loaded.ok) {
      printProblems(terminal, loaded.problems);
      return 2;
    }
    const { secret, nodes, size } = loaded.config.forming;
    if (secret === undefined || nodes.length === 0)
      throw new UsageError('set ROCKPOOL_CLUSTER_SECRET_FILE and ROCKPOOL_CLUSTER_NODES');
    let keys: readonly string[] = [];
    try {
      if (key !== undefined) keys = await secretKeysIn(key, terminal.input);
    } catch (error) {
      terminal.error(readFailure(error, key ?? ''));
      return 1;
    }
    const restoring =
      restore === undefined
        ? undefined
        : { file: resolve(restore), keys: keys.join('\n'), graceMs };
    const stopping = new AbortController();
    void stopped.then(() => stopping.abort());
    const ports = formingPorts({
      secret,
      nodes,
      size,
      signal: stopping.signal,
      report: reporter(terminal),
    });
    // The time limit applies only to waiting for the nodes, because restoring a large backup may take longer.
    const endMs = performance.now() + Number(timeout) * 1000;
    const pause = async () => performance.now() < endMs && ports.pause();
    const despiteBackups = options.new === true || restoring !== undefined;
    const permission = { size, order: encodeOrder(restoring), despiteBackups };
    return printResult(terminal, await permitForming(permission, { ...ports, pause }), restoring);
  },
});

function reporter(terminal: Terminal): (words: string) => void {
  let last = '';
  return (words) => {
    if (words !== last) terminal.error(`Waiting. ${words}`);
    last = words;
  };
}

function printResult(terminal: Terminal, result: FormingResult, restoring?: Restoring): number {
  const fail = (...message: Parameters<typeof operatorMessage>) => {
    terminal.error(operatorMessage(...message));
    return 1;
  };
  switch (result.kind) {
    case 'formed':
      terminal.out(
        `The nodes have formed cluster ${result.clusterId}${restoring ? ` from ${restoring.file}` : ''}.`,
      );
      if (restoring?.graceMs) terminal.error(graceMessage(restoring.graceMs));
      return 0;
    case 'exists':
      if (restoring !== undefined) {
        const words = `Nothing was restored, because cluster ${result.clusterId} exists. It may be that of an earlier run of this command. To give it up, delete the data of all its nodes first.`;
        return fail('CLI_FORM_EXISTS', words);
      }
      terminal.out(`Cluster ${result.clusterId} exists already; nothing to do.`);
      return 0;
    case 'backups':
      return fail(
        'CLI_INIT_NOT_NEW',
        [
          `All nodes are empty, but the one at ${result.at} has a backup: ${result.backup}. No cluster was founded.`,
          'If disks are missing, mount them. If the data is lost: rockpool form --restore FILE',
          'To start anew, without any account: rockpool form --new',
        ].join('\n'),
      );
    case 'failed':
      return fail(
        'CLI_FORM_FAILED',
        `No cluster was founded. The node at ${result.at} says: ${result.message}`,
      );
    case 'gaveUp':
      return fail('CLI_FORM_TIMEOUT', TIMEOUT_MESSAGES[result.founded]);
  }
}
