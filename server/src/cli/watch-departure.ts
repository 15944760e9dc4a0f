// Runs the removal of a node. First waits until the mailbox data on its machine has been copied to another machine,
// then shows the progress while the node leaves the Raft groups. Once the removal has begun, the cluster completes it
// even if this command is interrupted.

import { setTimeout } from 'node:timers/promises';
import type { Terminal } from '@rockpool/cli';
import { askStatus, ControlError } from '../control/control-client.ts';
import type { DepartureAnswer, NodeStatus } from '../control/control-messages.ts';
import { allNodes } from '../findings/next-step.ts';
import { operatorMessage } from '../operator-errors.ts';
import { onlyCopyAt, refusalFor } from './only-copy.ts';
import { progressLine } from './progress-line.ts';

const POLL_INTERVAL_MS = 500;
const TIMEOUT_MS = 600_000;
/**
 * The command gives up after this many polls in which no standby was copying the mailbox's data. A standby that has
 * just started needs a moment to reach the active mailbox.
 */
const POLLS_WITHOUT_COPYING_MAX = 30;

export interface Departure {
  readonly data: string;
  /** The name or id of the node that leaves. */
  readonly node: string;
  readonly terminal: Terminal;
  readonly stopped: Promise<void>;
  /** Asks the running node to start the removal. Rejects with ControlError. */
  ask(): Promise<DepartureAnswer>;
  /** Returns the message to print at the end. */
  done(node: DepartureAnswer): string;
  /** This text is appended to the message of `done`, unless the node's machine still has the only copy of mail or backups. */
  readonly unneeded?: string;
}

/** Resolves to the exit code. */
export async function watchDeparture(departure: Departure): Promise<number> {
  const { data, terminal, ask, done, unneeded = '' } = departure;
  const progress = progressLine(terminal);
  let isStopped = false;
  void departure.stopped.then(() => {
    isStopped = true;
  });
  const fail = (message: string) => {
    progress.clear();
    terminal.error(message);
    return 1;
  };
  try {
    let status = await askStatus(data);
    const leaving = allNodes(status.cluster).find((it) =>
      [it.name, it.id].includes(departure.node),
    );
    const findOnlyCopy = () => leaving && onlyCopyAt(status, leaving);
    for (let faulty = 0; ; ) {
      const onlyCopy = findOnlyCopy();
      if (!onlyCopy?.hasStandby && !onlyCopy?.isFormer) break;
      if (isStopped || (!onlyCopy.isCopied && ++faulty > POLLS_WITHOUT_COPYING_MAX))
        return fail(refusalFor(onlyCopy));
      progress.say(onlyCopy.words);
      status = await setTimeout(POLL_INTERVAL_MS).then(() => askStatus(data));
    }
    const node = await ask();
    // This must be checked before the node has left. Afterwards the other nodes may stop listing its machine's mailbox
    // if that mailbox does not answer.
    const onlyCopy = findOnlyCopy();
    const untilMs = performance.now() + TIMEOUT_MS;
    for (;;) {
      const words = progressText(await askStatus(data), node);
      if (words === undefined) break;
      progress.say(words);
      if (isStopped || performance.now() > untilMs) {
        const rest = 'The cluster continues with the removal.';
        return fail(operatorMessage('CLI_DEPARTURE_SLOW', `${words}. ${rest}`));
      }
      await setTimeout(POLL_INTERVAL_MS);
    }
    progress.clear();
    terminal.out(
      `${done(node)} ${onlyCopy ? `Keep its data: ${onlyCopy.words}.` : unneeded}`.trim(),
    );
    return 0;
  } catch (error) {
    if (!(error instanceof ControlError)) throw error;
    return fail(error.message);
  }
}

/** Returns undefined once the node is no longer a member. */
function progressText({ cluster }: NodeStatus, { id, name }: DepartureAnswer): string | undefined {
  if (!cluster.peers.some(({ node }) => node.id === id)) return undefined;
  const inside = cluster.groups.filter(({ members: { voters, outgoing, learners } }) => {
    return [...voters, ...outgoing, ...learners].includes(id);
  });
  return `node ${name} is leaving: it is still in ${inside.length} of ${cluster.groups.length} groups`;
}
