// Stores what commands write in "My devices": a text that notifies, and a copy.

import type * as Testing from '@rockpool/client-core/testing';
import { keptDevice, load } from './kept-device.ts';
import type { KeptDevice } from './rare-forms.ts';

const { TestWorld }: typeof Testing = await load('clients/core/testing/index');

export async function keptOwnPool(): Promise<KeptDevice> {
  const world = new TestWorld();
  const device = keptDevice(world.device());
  const client = device.open(world.adminFragment);
  const { rockpool } = client;
  await client.succeeds(rockpool.createAccount());
  const own = client.view.ownPool?.id ?? '';
  await client.succeeds(rockpool.sendText(own, 'Disk is full', { notifiesMe: true }));
  await client.succeeds(rockpool.copyText(own, '\tcopied\r\n'));
  await client.stop();
  return device.keep();
}
