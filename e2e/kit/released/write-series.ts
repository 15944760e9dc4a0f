// Stores a series with an answer and a cancelled date.

import type * as Testing from '@rockpool/client-core/testing';
import { keptDevice, load } from './kept-device.ts';
import type { KeptDevice } from './rare-forms.ts';

const { TestWorld }: typeof Testing = await load('clients/core/testing/index');

export async function keptSeries(): Promise<KeptDevice> {
  const world = new TestWorld();
  const device = keptDevice(world.device());
  const coach = device.open(world.adminFragment);
  const { rockpool } = coach;
  await coach.succeeds(rockpool.createAccount());
  const { poolId } = await coach.succeeds(rockpool.createPool('Rowing'));
  const { entryId } = await coach.succeeds(
    rockpool.planEvent(poolId, {
      ...{ title: 'Training', start: '2099-03-03T19:00', zone: 'Europe/Berlin' },
      ...{ repeat: 'weekly', until: '2099-03-17' },
    }),
  );
  await coach.succeeds(rockpool.answerEvent(poolId, entryId, 'yes', '2099-03-10'));
  const cancelled = { isCancelled: true };
  await coach.succeeds(rockpool.changeEventDate(poolId, entryId, '2099-03-17', cancelled));
  await coach.stop();
  return device.keep();
}
