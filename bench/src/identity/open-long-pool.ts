import { TestWorld } from '@rockpool/client-core/testing';

/** The time in which a device opens a pool with this many chain entries from its store, in milliseconds. */
export async function openLongPool(links: number): Promise<number> {
  const world = new TestWorld();
  const device = world.device();
  const owner = device.open(world.adminFragment);
  await owner.succeeds(owner.rockpool.createAccount());
  await owner.succeeds(owner.rockpool.createPool('Long'));
  const { id } = owner.pool;
  for (let made = 1; made < links; made += 2) {
    const invite = await owner.succeeds(owner.rockpool.invite(id));
    await owner.succeeds(owner.rockpool.withdrawInvite(id, invite.id));
  }
  await owner.stop();
  const startMs = performance.now();
  const again = device.open();
  await again.until('the pool is open', () => again.view.pools.length === 1);
  const tookMs = performance.now() - startMs;
  await again.stop();
  return tookMs;
}
