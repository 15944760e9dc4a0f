// Runs a complete Rockpool on this machine, for `rockpool up` and `npm start`.

import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { INSTALLATION, IS_CLONE } from '@rockpool/cli';
import { NodeError } from '@rockpool/cluster';
import { askFirstAdminInvite, ControlError } from '../control/control-client.ts';
import { OperatorFailure } from '../operator-errors.ts';
import { DemoProcess, whyNoDemo } from './demo-process.ts';
import type { LauncherOptions } from './launcher-options.ts';
import { type LocalCluster, startLocalCluster } from './local-cluster.ts';
import { isUnclaimed, NodeBoard, renderMailboxLine, renderNodeLine } from './node-board.ts';
import { PHONE_HINT, phoneLines } from './phone-lines.ts';
import { LoopWaker } from './wake.ts';
import { buildWebClient } from './web-build.ts';

const WEB_DIR = join(INSTALLATION, 'clients', 'web', 'dist');
const ALL_READY_WAIT_MS = 10_000;
const INVITE_TRIES_MAX = 60;
const INVITE_RETRY_MS = 1000;

/** Runs until `stopRequested` resolves. Resolves to the exit code. */
export async function launch(
  options: LauncherOptions,
  stopRequested: Promise<void>,
): Promise<number> {
  const demoProblem = options.demo ? await whyNoDemo() : undefined;
  if (demoProblem !== undefined) {
    process.stderr.write(`${demoProblem}\nTo use your own browser, start without --demo.\n`);
    return 1;
  }
  const board = new NodeBoard({
    isTTY: process.stdout.isTTY === true,
    get columns() {
      return process.stdout.columns;
    },
    write: (text) => void process.stdout.write(text),
  });
  const stopped = stopRequested.then(() => board.say('Stopping …'));
  // `mkdir` is not recursive, so that it fails if somebody else has created a directory of this name.
  if (options.isTemporary) await mkdir(options.dataDir, { mode: 0o700 });
  try {
    if (IS_CLONE) {
      await buildWebClient(INSTALLATION, () => board.say('Building the web client …'));
    }
    const wake = new LoopWaker();
    const changed = () => wake.now();
    const say = (words: string) => board.say(words);
    const cluster = await startLocalCluster({ ...options, webDir: WEB_DIR, changed, say });
    const demo = options.demo ? new DemoProcess() : undefined;
    await Promise.race([supervise(cluster, board, wake, demo), stopped]);
    wake.stop();
    await Promise.all([demo?.stop(), cluster.stop()]);
    board.show([]);
    const kept = `The next start has the same data, from ${options.dataDir}.`;
    board.say(`Rockpool has stopped. ${options.isTemporary ? 'The demo keeps no data.' : kept}`);
    return 0;
  } catch (error) {
    const known = error instanceof OperatorFailure || error instanceof NodeError;
    const words = error instanceof Error ? (known ? error.message : error.stack) : String(error);
    process.stderr.write(`${words}\n`);
    return 1;
  } finally {
    if (options.isTemporary) await rm(options.dataDir, { recursive: true, force: true });
  }
}

/** Shows the state of the nodes until `wake` is stopped. */
async function supervise(
  cluster: LocalCluster,
  board: NodeBoard,
  wake: LoopWaker,
  demo: DemoProcess | undefined,
): Promise<void> {
  const startedMs = performance.now();
  let announced = false;
  while (!wake.stopped) {
    const lines = await cluster.lines();
    if (wake.stopped) return;
    const mailbox = cluster.mailboxLine();
    board.show([...lines.map(renderNodeLine), ...(mailbox ? [renderMailboxLine(mailbox)] : [])]);
    const unclaimed = isUnclaimed(lines);
    if (!announced && unclaimed !== undefined && mayAnnounce(cluster, startedMs)) {
      announced = true;
      await announce(cluster, board, unclaimed, demo);
    }
    await wake.next();
  }
}

/**
 * Returns true if "Rockpool is ready" may be printed. At first all nodes and the mailbox must be ready. After a timeout
 * one node is enough, so that a node that cannot start does not block the message.
 */
function mayAnnounce(cluster: LocalCluster, startedMs: number): boolean {
  const ready = cluster.readyNodes();
  const waitsForAll = performance.now() - startedMs < ALL_READY_WAIT_MS;
  const hasAll = ready === cluster.nodes.length && cluster.mailboxLine()?.isReady !== false;
  return waitsForAll ? hasAll : ready > 0;
}

async function announce(
  cluster: LocalCluster,
  board: NodeBoard,
  unclaimed: boolean,
  demo: DemoProcess | undefined,
): Promise<void> {
  const { origin, phone } = cluster;
  const say = (words: string) => board.say(words);
  say(`Rockpool is ready at ${origin}`);
  if (cluster.nodes.length === 1) {
    say('This is a single node for trying out. It is not highly available.');
  }
  if (phone !== undefined) say(phoneLines(phone, process.stdout.isTTY === true).join('\n'));
  else if (new URL(origin).hostname === 'localhost') say(PHONE_HINT);
  if (!unclaimed) {
    demo?.start({ origin, link: undefined, say, linkUnused: () => {} });
    return;
  }
  const link = await firstAdminLink(cluster);
  if (link === undefined) {
    say(
      `The link for the first administrator could not be created. Try: npx --no-install rockpool invite --first-admin --data ${cluster.dataDir}`,
    );
    return;
  }
  const show = () => say(`Open this link within an hour to create the first account:\n${link}`);
  if (demo === undefined) show();
  else demo.start({ origin, link, say, linkUnused: show });
}

async function firstAdminLink(cluster: LocalCluster): Promise<string | undefined> {
  for (let tries = 0; tries < INVITE_TRIES_MAX; tries += 1) {
    const node = cluster.nodes[tries % cluster.nodes.length];
    if (node === undefined) return undefined;
    try {
      return (await askFirstAdminInvite(cluster.dataDirOf(node))).link;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      await new Promise((resolve) => setTimeout(resolve, INVITE_RETRY_MS));
    }
  }
  return undefined;
}
