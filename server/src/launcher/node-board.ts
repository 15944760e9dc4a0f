// Shows one line per node: on a terminal the lines are redrawn in place, elsewhere a changed line is printed again.

import type { NodeStatus } from '../control/control-messages.ts';

export interface NodeLine {
  readonly name: string;
  readonly pid: number | undefined;
  readonly lastEndReason: string | undefined;
  /** The status is undefined while the node does not answer. */
  readonly status: NodeStatus | undefined;
}

export function renderNodeLine({ name, pid, lastEndReason, status }: NodeLine): string {
  if (pid === undefined) {
    return `node ${name}  stopped (${lastEndReason ?? 'not started'}), restarting soon`;
  }
  const head = `node ${name}  pid ${pid}`;
  if (status === undefined) return `${head}  starting`;
  const { groups } = status.cluster;
  const leads = groups.filter(({ role }) => role === 'leader').length;
  const sockets = status.sockets.anonymous + status.sockets.device;
  const state = status.ready ? '' : '  waiting for the other nodes';
  const plural = sockets === 1 ? '' : 's';
  return `${head}  leads ${leads} of ${groups.length} Raft groups  ${sockets} socket${plural}${state}`;
}

/**
 * Returns true if the first account has not been created yet. Returns undefined until a ready node has answered,
 * because a node that is not ready may not know.
 */
export function isUnclaimed(lines: readonly NodeLine[]): boolean | undefined {
  const answers = lines.flatMap(({ status }) => (status?.ready ? [status.unclaimed] : []));
  return answers.length === 0 ? undefined : answers.includes(true);
}

export interface MailboxLine extends Pick<NodeLine, 'pid' | 'lastEndReason'> {
  readonly isReady: boolean;
}

export function renderMailboxLine({ pid, lastEndReason, isReady }: MailboxLine): string {
  if (pid === undefined)
    return `mailbox  stopped (${lastEndReason ?? 'not started'}), restarting soon`;
  return `mailbox  pid ${pid}${isReady ? '' : '  starting'}`;
}

export interface BoardOutput {
  readonly isTTY: boolean;
  /** The width of the terminal. Lines are truncated to this width, because a wrapped line could not be redrawn in place. */
  readonly columns?: number | undefined;
  write(text: string): void;
}

export class NodeBoard {
  readonly #output: BoardOutput;
  #shown: readonly string[] = [];

  constructor(output: BoardOutput) {
    this.#output = output;
  }

  /** Prints text above the lines of the nodes. */
  say(text: string): void {
    const lines = this.#shown;
    this.#erase();
    this.#output.write(`${text}\n`);
    if (this.#output.isTTY) this.#draw(lines);
  }

  show(lines: readonly string[]): void {
    if (this.#output.isTTY) {
      if (lines.join('\n') === this.#shown.join('\n')) return;
      this.#erase();
      this.#draw(lines);
      return;
    }
    for (const [i, line] of lines.entries()) {
      if (line !== this.#shown[i]) this.#output.write(`${line}\n`);
    }
    this.#shown = lines;
  }

  #draw(lines: readonly string[]): void {
    const width = this.#output.columns || Number.POSITIVE_INFINITY; // a terminal of unknown size reports 0
    for (const line of lines) this.#output.write(`${line.slice(0, width)}\n`);
    this.#shown = lines;
  }

  // Moves the cursor up by as many lines as are shown, then clears to the end of the screen (ECMA-48 CUU and ED).
  #erase(): void {
    if (this.#output.isTTY && this.#shown.length > 0) {
      this.#output.write(`\u001b[${this.#shown.length}A\u001b[0J`);
    }
  }
}
