import { type TestDevice, TestWorld, writtenHistory } from '@rockpool/client-core/testing';

/** A device with one pool that contains this many messages. */
export async function deviceWithHistory(messages: number): Promise<TestDevice> {
  const world = new TestWorld();
  const device = world.device();
  const person = device.open(world.adminFragment);
  await person.succeeds(person.rockpool.createAccount());
  await person.succeeds(person.rockpool.createPool('Growth'));
  await person.sendText('the first message');
  const { id } = person.pool;
  await person.stop();
  const newest = (await device.store.list(`record/${id}/`)).at(-1);
  if (newest === undefined) throw new Error('the pool has no record');
  await device.store.write(writtenHistory(newest, messages));
  return device;
}
