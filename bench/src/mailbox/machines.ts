// Machines on loopback, each with a node and a mailbox as processes of their own, behind one reverse proxy.
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { initCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION, toBase64url } from '@rockpool/protocol';
import { buildWebClient, freeTcpPorts, openReverseProxy } from '@rockpool/server';
import { Child } from '../harness/child.ts';
import { LOOPBACK } from '../signal/loopback.ts';
import { firstAdminToken, rockpool, startNode, waitUntilReady } from '../signal/prepared-node.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const IN_STEP_MAX_MS = 60_000;

interface Service {
  readonly kind: string;
  readonly url: string;
  readonly state: string;
  readonly copiedPercent?: number;
}

/** The first machine has the active mailbox. `running` ends all of them. */
export async function startMachines(
  running: AsyncDisposableStack,
  directory: string,
  count: number,
) {
  await buildWebClient(ROOT, () => {});
  const secretFile = join(directory, 'secret');
  await writeFile(secretFile, randomBytes(32).toString('hex'), { mode: 0o600 });
  const [proxyPort = 0, ...ports] = await freeTcpPorts(1 + 4 * count);
  const machines = Array.from({ length: count }, (_, at) => {
    const [port = 0, peerPort = 0, mailboxPort = 0, standbyPort = 0] = ports.slice(4 * at);
    const [name, data] = [`${at + 1}`, join(directory, `node-${at + 1}`)];
    return { name, data, port, peerPort, mailboxPort, standbyPort, processes: [] as Child[] };
  });
  const [first] = machines;
  if (first === undefined) throw new Error('there is no machine');
  await initCluster({
    dataDirs: machines.map(({ data }) => data),
    nodes: machines.map(({ name, peerPort }) => ({ name, peerAddress: `${LOOPBACK}:${peerPort}` })),
    level: CLUSTER_VERSION,
  });
  // The reverse proxy reads these for each request, so a page stays open while it is led to another mailbox.
  const proxyOptions = { port: proxyPort, upstreams: machines, mailboxPort: first.mailboxPort };
  const proxy = running.adopt(await openReverseProxy(proxyOptions), (it) => it.close());
  const environment = {
    ROCKPOOL_PUBLIC_ORIGIN: proxy.origin,
    ROCKPOOL_CLUSTER_SECRET_FILE: secretFile,
  };
  const untilReady = async (machine: typeof first, starting: Promise<Child>, port: number) => {
    const child = running.adopt(await starting, (it) => it.stop('SIGKILL'));
    machine.processes.push(child);
    await waitUntilReady(child, port);
  };
  await Promise.all(machines.map((it) => untilReady(it, startNode(it, environment), it.port)));
  for (const machine of machines) {
    const { data, port, mailboxPort, standbyPort } = machine;
    const args = [join(ROOT, 'bin', 'rockpool.cjs'), 'mailbox', `--data=${data}-mailbox`];
    args.push(`--nodes=http://${LOOPBACK}:${port}`, `--port=${mailboxPort}`);
    if (count > 1)
      args.push(`--peer-address=${LOOPBACK}:${standbyPort}`, `--cluster-secret-file=${secretFile}`);
    await untilReady(machine, Child.start({ command: process.execPath, args }), mailboxPort);
  }
  return {
    origin: proxy.origin,
    firstAdminLink: async () =>
      `${proxy.origin}/#admin=${toBase64url(await firstAdminToken(first.data))}`,
    untilInStep: () => untilInStep(first.data, first.standbyPort, count - 1),
    leadToStandby() {
      proxyOptions.mailboxPort = machines[1]?.mailboxPort ?? 0;
    },
    killActive: () => Promise.all(first.processes.map((it) => it.stop('SIGKILL'))),
  };
}

/** The active mailbox waits only for standbys that are in step, so earlier texts would be measured without a copy. */
async function untilInStep(data: string, activePort: number, standbys: number): Promise<void> {
  const deadlineMs = performance.now() + IN_STEP_MAX_MS;
  for (;;) {
    const status = await rockpool('status', '--json', '--data', data);
    const { services = [] }: { services?: Service[] } = JSON.parse(status);
    const inStep = services.filter(
      (it) => it.kind === 'standby' && it.state === 'up' && it.copiedPercent === 100,
    );
    const active = services.find(({ kind }) => kind === 'mailbox');
    if (inStep.length === standbys && active?.url === `${LOOPBACK}:${activePort}`) return;
    if (performance.now() > deadlineMs)
      throw new Error(`the standbys do not follow the first mailbox: ${JSON.stringify(services)}`);
    await sleep(500);
  }
}
