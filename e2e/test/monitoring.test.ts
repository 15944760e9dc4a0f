// The alert rules and the Grafana board of deploy/monitoring, checked by promtool against the metrics of a real node.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { initCluster } from '@rockpool/cluster';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { freeTcpPorts, freeUdpPort, readConfig, startNode } from '@rockpool/server';
import t, { type Test } from 'tap';
import { becomes, eventually } from '../kit/waiting.ts';

const MONITORING = join(import.meta.dirname, '../../deploy/monitoring');
const COMMAND = join(import.meta.dirname, '../../bin/rockpool.cjs');
const BOARD = join(MONITORING, 'grafana/dashboards/rockpool.json');

interface Board {
  readonly panels: readonly {
    readonly title: string;
    readonly targets?: readonly { readonly expr: string }[];
  }[];
}

function promtool(args: readonly string[], input = ''): string {
  const { error, stdout, stderr, status } = spawnSync('promtool', args, {
    input,
    encoding: 'utf8',
  });
  if (error !== undefined) {
    throw new Error(`promtool does not start (${error.message}). Install Debian's "prometheus".`);
  }
  return status === 0 ? stderr : `${stdout}${stderr}`;
}

const rules = readFileSync(join(MONITORING, 'alerts.yml'), 'utf8');
const alerts = Array.from(rules.matchAll(/- alert: (.+)\n +expr: (.+)/g), ([, title, expr]) => {
  return { title, expr: expr! };
});
const board: Board = JSON.parse(readFileSync(BOARD, 'utf8'));
const shown = board.panels.flatMap(({ title, targets = [] }) => {
  // Grafana replaces its variable before it asks Prometheus.
  return targets.map(({ expr }) => ({ title, expr: expr.replaceAll('$__rate_interval', '1m') }));
});

/** The metrics of a cluster of one node that makes backups. */
async function readMetrics(t: Test): Promise<string> {
  // The folder of a test has a longer name than a Unix socket allows.
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-metrics-'));
  t.teardown(() => rm(directory, { recursive: true }));
  const data = join(directory, 'node');
  const [http, peer, metrics] = await freeTcpPorts(3);
  await initCluster({
    dataDirs: [data],
    nodes: [{ name: '1', peerAddress: `127.0.0.1:${peer}` }],
    level: CLUSTER_VERSION,
  });
  const read = readConfig(
    {
      ROCKPOOL_PUBLIC_ORIGIN: 'http://localhost:8080',
      ROCKPOOL_DATA: data,
      ROCKPOOL_BACKUP_DIR: directory,
      ROCKPOOL_HTTP_PORT: `${http}`,
      ROCKPOOL_PEER_ADDRESS: '127.0.0.1',
      ROCKPOOL_PEER_PORT: `${peer}`,
      ROCKPOOL_METRICS_PORT: `${metrics}`,
      ROCKPOOL_STUN_ADDRESS: '127.0.0.1',
      ROCKPOOL_STUN_PORT: `${await freeUdpPort()}`,
      ROCKPOOL_WEB_DIR: directory,
    },
    {},
  );
  if (!read.ok) throw new Error(read.problems.join());
  const node = await startNode({ config: read.config, logSink: () => {} });
  t.teardown(() => node.stop());
  await becomes(async () => (await node.status()).ready, true);
  return (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
}

async function readMailboxMetrics(t: Test): Promise<string> {
  const [port, metrics] = await freeTcpPorts(2);
  const places = ['--port', `${port}`, '--metrics-port', `${metrics}`, '--data', t.testdir()];
  const args = [COMMAND, 'mailbox', '--nodes', `http://127.0.0.1:${port}`, ...places];
  const mailbox = spawn(process.execPath, args, { stdio: 'ignore' });
  const ended = once(mailbox, 'exit');
  try {
    return await eventually(async () =>
      (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text(),
    );
  } finally {
    mailbox.kill();
    await ended;
  }
}

t.test('the alerts fire when a person is needed, and only then', async (t) => {
  t.equal(promtool(['test', 'rules', join(MONITORING, 'alerts.test.yml')]), '');
  t.equal(rules.match(/^ +summary: .+\n +next_step: ./gm)?.length, alerts.length);
  t.equal(promtool(['check', 'config', join(MONITORING, 'prometheus.yml')]), '');
});

t.test('each expression of the board can be parsed', async (t) => {
  const file = join(t.testdir(), 'board.json');
  const recorded = shown.map(({ expr }, i) => ({ record: `panel:${i}`, expr }));
  writeFileSync(file, JSON.stringify({ groups: [{ name: 'board', rules: recorded }] }));
  t.equal(promtool(['check', 'rules', file]), '');
});

t.test(
  'node and mailbox serve well-formed metrics, with all that alerts and board need',
  async (t) => {
    const texts = await Promise.all([readMetrics(t), readMailboxMetrics(t)]);
    for (const text of texts) t.equal(promtool(['check', 'metrics'], text), '');
    const metrics = texts.join('\n');
    const served = new Set(Array.from(metrics.matchAll(/^# TYPE (\S+)/gm), ([, name]) => name));
    for (const { title, expr } of [...shown, ...alerts]) {
      for (const [name] of expr.matchAll(/\b(?:rockpool|process|nodejs)_\w+/g)) {
        t.ok(served.has(name.replace(/_bucket$/, '')), `${name} in "${title}"`);
      }
    }
  },
);
