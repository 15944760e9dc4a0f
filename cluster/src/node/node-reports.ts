// Commands that a node submits to the meta group by itself: its new address or key, whether its disk is nearly full,
// and, as leader of the meta group, the number of voters and that no group has a removed node as a member any more.

import type { Submissions } from '../driver/submissions.ts';
import { CLUSTER } from '../format/command.ts';
import type { Machine } from '../machine.ts';
import { encodeDiskState } from '../meta/full-disks.ts';
import type { MemberNode } from '../meta/meta-records.ts';
import type { MetaState } from '../meta/meta-state.ts';
import { encodeNodeCommand } from '../meta/node-commands.ts';
import { META_GROUP } from '../meta/slot-groups.ts';
import { encodeVoterTarget, type VoterTarget } from '../meta/voter-target.ts';
import type { ClusterLogger } from '../options.ts';
import type { DiskWatch } from './disk-watch.ts';

const REPORT_MS = 5_000;
const ANNOUNCE_PAUSE_MS = 1_000;

export interface NodeReportsDeps {
  readonly submissions: Submissions;
  readonly logger: ClusterLogger;
  readonly clock: Machine['clock'];
  readonly isStopped: () => boolean;
}

export class NodeReports {
  readonly #deps: NodeReportsDeps;

  constructor(deps: NodeReportsDeps) {
    this.#deps = deps;
  }

  /** Reports this node's address until the report is committed. */
  async announce(self: MemberNode, peerAddress: string | undefined): Promise<void> {
    if (peerAddress === undefined || peerAddress === self.peerAddress) return;
    const command = encodeNodeCommand({ kind: 'updateAddress', id: self.id, peerAddress });
    await this.repeatUntil(() => this.#reportNew('address', command, { peerAddress }));
  }

  /** One attempt. False if it was not committed in time. */
  newKey(change: { id: string; former: string; fingerprint: string }): Promise<boolean> {
    const command = encodeNodeCommand({ kind: 'renewKey', ...change });
    return this.#reportNew('key', command, { fingerprint: change.fingerprint });
  }

  /** Ends also when the node stops. */
  async repeatUntil(succeeds: () => Promise<boolean>): Promise<void> {
    const { clock, isStopped } = this.#deps;
    while (!isStopped() && !(await succeeds())) {
      await new Promise<void>((resolve) => clock.after(ANNOUNCE_PAUSE_MS, resolve));
    }
  }

  /** Errors are ignored: the leader of the meta group repeats the report. */
  departed(id: string): void {
    this.#report(encodeNodeCommand({ kind: 'endDeparture', id })).then(
      () => this.#deps.logger.info({ node: id }, 'a node has left the cluster'),
      () => {},
    );
  }

  /** The leader of the meta group repeats it after a failure. */
  voterTarget(voters: VoterTarget): void {
    const { logger } = this.#deps;
    this.#report(encodeVoterTarget(voters)).then(
      () => logger.info({ voters }, 'the number of voters of each group was set'),
      (error) => logger.debug({ voters, code: error.code }, 'the number of voters is not set yet'),
    );
  }

  watch(disk: DiskWatch, self: string, meta: MetaState): void {
    const { logger, clock } = this.#deps;
    disk.start({
      after: clock.after,
      logger,
      isReported: () => meta.full.some(({ id }) => id === self),
      report: (isFull) => this.#report(encodeDiskState(self, isFull)),
    });
  }

  async #reportNew(what: string, command: Uint8Array, fields: object): Promise<boolean> {
    try {
      await this.#report(command);
    } catch {
      return false;
    }
    this.#deps.logger.info(fields, `the new ${what} of this node was reported to the cluster`);
    return true;
  }

  async #report(command: Uint8Array): Promise<void> {
    await this.#deps.submissions.submit(META_GROUP, CLUSTER, command, REPORT_MS);
  }
}
