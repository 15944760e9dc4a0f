// Usage: namespace-keeper-main.ts PREFIX. Removes the network namespaces with this prefix when its standard input closes,
// that is, when the process that created them closes it or has ended. Ignores signals until then.
import { removeAll } from './network-namespaces.ts';

const [, , prefix = ''] = process.argv;
if (prefix === '') throw new Error('usage: namespace-keeper-main.ts PREFIX');
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
for await (const _ of process.stdin);
await removeAll(prefix);
