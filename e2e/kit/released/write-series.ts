// Stores a series with a cancelled date and an answer.

import type { TestClient } from '@rockpool/client-core/testing';

export const SERIES = {
  ...{ title: 'Training', start: '2099-03-03T19:00', zone: 'Europe/Berlin' },
  ...{ repeat: 'weekly', until: '2099-03-17' },
} as const;

export async function writeSeries(coach: TestClient, member: TestClient): Promise<void> {
  const poolId = coach.pool.id;
  const { entryId } = await coach.succeeds(coach.rockpool.planEvent(poolId, SERIES));
  await coach.succeeds(
    coach.rockpool.changeEventDate(poolId, entryId, '2099-03-17', { isCancelled: true }),
  );
  await coach.world.time.pass(1_000);
  await member.succeeds(member.rockpool.answerEvent(poolId, entryId, 'yes', '2099-03-10'));
}
