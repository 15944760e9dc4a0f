// Measures how soon a device is disconnected after another device has removed it through another node.
import type { TestPerson } from '@rockpool/protocol/testing';
import { percentile } from '../raft/percentile.ts';
import type { ThreeNodes } from '../signal/three-nodes.ts';
import { addDevice, openSocket } from './rockpool-sign-in.ts';

/** The 99th percentile in milliseconds. */
export async function revocationTimes(
  nodes: ThreeNodes,
  people: readonly TestPerson[],
  count: number,
): Promise<number> {
  const times: number[] = [];
  for (let at = 0; at < count; at += 1) {
    const person = people[at % people.length];
    if (person !== undefined) times.push(await revoke(nodes, person, at));
  }
  return percentile(times, 0.99);
}

/** The person's first device removes a new one. */
async function revoke(nodes: ThreeNodes, person: TestPerson, at: number): Promise<number> {
  const lost = await openSocket(nodes, at);
  const device = await addDevice(lost, person);
  await lost.authenticate(person.ref, device);
  const owner = await openSocket(nodes, at + 1);
  await owner.authenticate(person.ref, person.device);
  const closed = Promise.withResolvers<void>();
  lost.onError = () => closed.resolve();
  const envelope = person.change({ devices: [device.id] });
  const sentMs = performance.now();
  await owner.request({ type: 'statement', chain: 'user', ref: person.ref, envelope });
  await closed.promise;
  const tookMs = performance.now() - sentMs;
  person.append(envelope);
  owner.terminate();
  return tookMs;
}
