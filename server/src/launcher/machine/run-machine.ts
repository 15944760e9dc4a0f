// Runs all services of one machine in a deployment, for `rockpool up` with ROCKPOOL_ALL_IN_ONE. The services stop in
// the reverse order of their start.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CommandContext, INSTALLATION, IS_CLONE } from '@rockpool/cli';
import { NodeError } from '@rockpool/cluster';
import { type Config, loadConfig } from '../../config.ts';
import { OperatorFailure } from '../../operator-errors.ts';
import { replaceFile } from '../../replace-file.ts';
import { relaySecretOf } from '../../turn/relay-access.ts';
import { freeTcpPort, LOOPBACK } from '../free-ports.ts';
import { refuseDataInUse } from '../local-cluster.ts';
import { NodeProcess, type NodeProcessOptions } from '../node-process.ts';
import { MAILBOX_UPSTREAM } from '../reverse-proxy.ts';
import { Relay } from '../run-relay.ts';
import { buildWebClient } from '../web-build.ts';
import { ownPeerAddress, prepareData } from './machine-data.ts';
import { openMachineProxy, THIS_MACHINE } from './machine-proxy.ts';
import { prepareMachine } from './machine-secret.ts';
import { type MachineSettings, readMachineSettings } from './machine-settings.ts';

const MAILBOX_PEER_PORT = 7410;

type Closer = () => unknown;
type Say = (words: string) => void;

/** Resolves to the exit code. */
export async function runMachine(
  { env, terminal, stopped }: CommandContext,
  refuse: (problems: readonly string[]) => void,
): Promise<number> {
  const say: Say = (words) => terminal.out(words);
  const settings = readMachineSettings(env);
  const closers: Closer[] = [];
  try {
    const loaded = await loadNodeConfig(settings);
    if (!loaded.ok) {
      refuse(loaded.problems);
      return 2;
    }
    const refusal = await prepareData(settings, loaded.config);
    if (refusal !== undefined) {
      terminal.error(refusal);
      return 1;
    }
    if (IS_CLONE && !env['ROCKPOOL_WEB_DIR'])
      await buildWebClient(INSTALLATION, () => say('Building the web client …'));
    await startServices(settings, loaded.config, closers, say);
    await stopped;
    return 0;
  } catch (error) {
    if (!(error instanceof OperatorFailure || error instanceof NodeError)) throw error;
    terminal.error(error.message);
    return 1;
  } finally {
    for (const close of closers.toReversed()) await close();
  }
}

async function loadNodeConfig(settings: MachineSettings) {
  const { dataDir, secret, nodeEnv } = settings;
  const problems = prepareMachine(settings);
  if (problems.length > 0) return { ok: false, problems } as const;
  await refuseDataInUse(dataDir);
  // The file is rewritten only if the secret has changed, because the disk may be full.
  if (secret?.text && readFileSync(secret.file, 'utf8') !== secret.text)
    replaceFile(secret.file, secret.text);
  return loadConfig(nodeEnv);
}

async function startServices(
  settings: MachineSettings,
  config: Config,
  closers: Closer[],
  say: Say,
) {
  const own = await ownPeerAddress(config);
  const mailboxPort = settings.hasMailbox ? await freeTcpPort() : undefined;
  let announce = () => {};
  const deps = { mailboxPort, changed: () => announce(), say };
  const { proxy, innerUrl, isOpen, keepCertificate } = await openMachineProxy(
    settings,
    config,
    deps,
  );
  closers.push(() => proxy.close());
  announce = () => {
    if (!proxy.ready(THIS_MACHINE) || (mailboxPort && !proxy.ready(MAILBOX_UPSTREAM))) return;
    if (!isOpen()) return;
    announce = () => {};
    say(`Rockpool is ready at ${config.publicOrigin}`);
  };
  if (settings.relay !== undefined) {
    const secret = relaySecretOf(config.forming.secret ?? '');
    const relay = new Relay({ ...settings.relay, secret, say });
    closers.push(() => relay.stop());
    await relay.start();
  }
  closers.push(keepCertificate());
  const env = {
    HEALTH_FRONT_DOOR: innerUrl,
    ...settings.nodeEnv,
    ROCKPOOL_PEER_ANNOUNCE: own,
    ...(own.startsWith('[') &&
      config.peer.address === '0.0.0.0' && { ROCKPOOL_PEER_ADDRESS: '::' }),
  };
  closers.push(supervise({ name: 'node', settings: env }, say));
  // The mailbox starts last and so stops first, while the node can still receive its notice that it will be back.
  if (mailboxPort !== undefined) {
    const args = ['mailbox', `--port=${mailboxPort}`, ...mailboxOptions(settings, config, own)];
    closers.push(supervise({ name: 'mailbox', args, settings: env }, say));
  }
}

function mailboxOptions({ dataDir, nodeEnv }: MachineSettings, config: Config, own: string) {
  const ofSeveral = [
    `--machines=${new URL(config.publicOrigin).hostname}`,
    `--peer-address=${own.replace(/\d+$/, String(MAILBOX_PEER_PORT))}`,
  ];
  return [
    `--data=${join(dataDir, 'mailbox')}`,
    `--nodes=http://${LOOPBACK}:${config.http.port}`,
    `--trusted-proxies=${config.trustedProxies.join()}`,
    `--cluster-secret-file=${nodeEnv['ROCKPOOL_CLUSTER_SECRET_FILE']}`,
    ...(own === '' ? [] : ofSeveral),
  ];
}

function supervise(options: Omit<NodeProcessOptions, 'changed'>, say: Say): Closer {
  const child = new NodeProcess({
    ...options,
    changed() {
      const { name, pid, lastEndReason } = child;
      say(`${name}  ${pid === undefined ? `stopped (${lastEndReason})` : `pid ${pid}`}`);
    },
  });
  child.start();
  return () => child.stop();
}
