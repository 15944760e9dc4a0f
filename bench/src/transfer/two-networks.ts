// Two network namespaces with a link between them that is slow in some way. Only the traffic between devices uses it: both
// reach the node at localhost.
import { forwardPort, NetworkNamespaces } from '@rockpool/e2e';

export const SENDER_END = ['sender', 'link0'] as const;
export const RECEIVER_END = ['receiver', 'link1'] as const;
/** Arguments of `tc qdisc add`. */
export const UPLOAD_20_MBIT = ['tbf', 'rate', '20mbit', 'burst', '32kb', 'latency', '50ms'];
export const ADDRESSES = { sender: '10.77.0.1', receiver: '10.77.0.2' } as const;

export interface TwoNetworks extends AsyncDisposable {
  /** Arguments before a command that run it on that side. */
  readonly sender: readonly string[];
  readonly receiver: readonly string[];
  /** Makes a server on this machine's loopback address reachable under the same origin on both sides. */
  forward(origin: string): Promise<void>;
}

export function missingForNetworks(): Promise<string | undefined> {
  return NetworkNamespaces.missingRequirement([{ program: 'tc', from: 'iproute2' }]);
}

let openedCount = 0;

/** `link` creates the interfaces SENDER_END and RECEIVER_END. */
export async function twoNetworks(
  link: (spaces: NetworkNamespaces) => Promise<void>,
  congestionControl?: 'cubic' | 'bbr',
): Promise<TwoNetworks> {
  await using opening = new AsyncDisposableStack();
  const spaces = await NetworkNamespaces.open(`bench${++openedCount}`);
  opening.defer(() => spaces.remove());
  await spaces.add('sender');
  await spaces.add('receiver');
  await link(spaces);
  for (const [side, name] of [SENDER_END, RECEIVER_END]) {
    await spaces.ip(side, 'address', 'add', `${ADDRESSES[side]}/24`, 'dev', name);
    await spaces.ip(side, 'link', 'set', name, 'up');
    // Chromium uses only the interface of the default route.
    await spaces.ip(side, 'route', 'add', 'default', 'dev', name);
    if (congestionControl === undefined) continue;
    // As a property of the route, it holds for this link alone.
    const other = ADDRESSES[side === 'sender' ? 'receiver' : 'sender'];
    await spaces.ip(side, 'route', 'add', other, 'dev', name, 'congctl', congestionControl);
  }
  const opened = opening.move();
  const [sender, receiver] = [spaces.enter('sender'), spaces.enter('receiver')];
  return {
    sender,
    receiver,
    async forward(origin) {
      for (const enter of [sender, receiver]) {
        const server = await forwardPort(enter, Number(new URL(origin).port));
        opened.defer(() => void server.close());
      }
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
