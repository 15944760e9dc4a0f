// Makes a member's device on which an owner's settings have renamed the pool and silenced that member. It also has the
// settings of a shared folder, and has signed an app pass.

import type * as Testing from '@rockpool/client-core/testing';
import { keptDevice, load } from './kept-device.ts';
import { GUARDED_FOLDER, type KeptDevice } from './rare-forms.ts';

export async function silencedDevice(): Promise<KeptDevice> {
  const { TestWorld, stopAll }: typeof Testing = await load('clients/core/testing/index');
  const world = new TestWorld();
  const owner = world.device().open(world.adminFragment);
  await owner.succeeds(owner.rockpool.createAccount());
  const { poolId } = await owner.succeeds(owner.rockpool.createPool('Harbour'));
  const device = keptDevice(world.device());
  const member = device.open(await owner.inviteFragment());
  await member.succeeds(member.rockpool.createAccount());
  await world.time.pass(5_000);
  const pass = { server: 'https://pool.example.org', origin: 'https://app.example.org' };
  await member.succeeds(member.rockpool.makeProgramPass(poolId, pass));
  await owner.succeeds(owner.rockpool.renamePool(poolId, 'Reef'));
  await owner.succeeds(owner.rockpool.setSilenced(poolId, member.view.me?.userId ?? '', true));
  await world.time.pass(5_000);
  await stopAll(owner, member);
  const folders = await load('clients/desktop/src/features/shared-folders/folder-settings');
  await folders.saveSettings(device.store, GUARDED_FOLDER);
  return device.keep();
}
