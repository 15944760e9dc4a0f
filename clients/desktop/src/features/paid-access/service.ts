// Withdraws each invite on its end date, and removes the members who joined with that invite. Anything that falls due
// while the agent is off is done at the agent's next start.

import { type ActionResult, Log, type Rockpool } from '@rockpool/client-core';
import type { AgentDeps, Service } from '../../agent/running-features.ts';
import { plainLine } from '../../platform/plain-text.ts';
import { type AccessEnd, dueAt } from './access-end.ts';
import { AccessEnds } from './access-ends.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly accessEnds: AccessEnds;
  }
}

/**
 * The end dates are checked at least this often, because a timer does not count the time that a computer sleeps. The
 * same interval is the pause after a failure.
 */
const CHECK_MS = 60_000;

export async function start({ platform, tell }: AgentDeps, rockpool: Rockpool): Promise<Service> {
  const [accessEnds, log] = [await AccessEnds.load(platform.store), new Log(platform.log, 'agent')];
  let [isRunning, isStopped, restsUntilMs] = [false, false, 0];
  let timer: NodeJS.Timeout | undefined;
  const nowMs = () => Date.now() - (rockpool.view().server.clockAheadMs ?? 0);

  const carryOut = async (end: AccessEnd) => {
    const pool = rockpool.view().pools.find(({ id }) => id === end.pool);
    if (pool === undefined) return;
    const { withdraws, leaving } = dueAt(end, pool);
    // The invite is withdrawn first, so that no removed member can rejoin with it.
    if (withdraws && accessEnds.isCurrent(end))
      check(await rockpool.withdrawInvite(end.pool, end.invite));
    for (const { userId: user, name } of leaving) {
      if (!accessEnds.isCurrent(end)) return;
      check(await rockpool.endMembership(end.pool, user));
      const where = { id: end.pool, name: pool.name };
      tell({
        json: { event: 'accessEnded', pool: where, user, name, invite: end.invite },
        text: plainLine(`${name} was removed from ${pool.name}, because their access has expired.`),
      });
    }
  };

  const run = async () => {
    // Memberships are ended only while online, because only a server can confirm this computer's clock.
    const isOnline = rockpool.view().server.status === 'online';
    if (isRunning || isStopped) return;
    isRunning = true;
    const due = isOnline && Date.now() >= restsUntilMs ? accessEnds.all() : [];
    for (const end of due.filter(({ untilMs }) => untilMs <= nowMs())) {
      await carryOut(end).catch((cause: unknown) => {
        restsUntilMs = Date.now() + CHECK_MS;
        if (!isStopped) log.warn('A membership whose time is over was not ended, for now.', cause);
      });
    }
    isRunning = false;
    const waits = accessEnds
      .all()
      .map(({ untilMs }) => untilMs - nowMs())
      .filter((it) => it > 0);
    clearTimeout(timer);
    if (!isStopped && accessEnds.all().length > 0)
      timer = setTimeout(
        run,
        waits.reduce((least, it) => Math.min(least, it), CHECK_MS),
      );
  };

  accessEnds.onChanged = () => void run();
  return {
    provides: { accessEnds },
    onView: () => void run(),
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

function check(result: ActionResult<unknown>): void {
  if (!result.ok) throw new Error(result.error.code);
}
