// Three network namespaces on one switch, each with an upload of 20 Mbit/s. All reach the node at localhost.
import { forwardPort, NetworkNamespaces } from '@rockpool/e2e';
import { UPLOAD_20_MBIT } from '../transfer/two-networks.ts';

const SIDES = ['sender', 'receiver', 'relay'] as const;
const SWITCH = 'switch';

export type ThreeNetworks = AsyncDisposable & Record<(typeof SIDES)[number], readonly string[]>;

/** Without a direct path, the switch drops all packets between sender and receiver. */
export async function threeNetworks(
  origin: string,
  hasDirectPath: boolean,
): Promise<ThreeNetworks> {
  await using opening = new AsyncDisposableStack();
  const spaces = await NetworkNamespaces.open('mesh');
  opening.defer(() => spaces.remove());
  await spaces.add(SWITCH);
  await spaces.ip(SWITCH, 'link', 'add', 'bridge0', 'up', 'type', 'bridge', 'forward_delay', '0');
  for (const [at, side] of SIDES.entries()) {
    await spaces.add(side);
    await spaces.cable(side, 'link0', SWITCH, side);
    await spaces.ip(SWITCH, 'link', 'set', side, 'master', 'bridge0', 'up');
    if (!hasDirectPath && side !== 'relay')
      await spaces.ip(SWITCH, 'link', 'set', side, 'type', 'bridge_slave', 'isolated', 'on');
    await spaces.ip(side, 'address', 'add', `10.77.0.${at + 1}/24`, 'dev', 'link0');
    await spaces.ip(side, 'link', 'set', 'link0', 'up');
    await spaces.run(side, ['tc', 'qdisc', 'add', 'dev', 'link0', 'root', ...UPLOAD_20_MBIT]);
    const proxy = await forwardPort(spaces.enter(side), Number(new URL(origin).port));
    opening.defer(() => void proxy.close());
  }
  const opened = opening.move();
  return {
    sender: spaces.enter('sender'),
    receiver: spaces.enter('receiver'),
    relay: spaces.enter('relay'),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
