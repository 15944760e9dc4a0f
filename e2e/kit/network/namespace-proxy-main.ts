// Usage: namespace-proxy-main.ts PORT. Listens on the loopback address of its network namespace, and hands the listening socket
// to its parent, which is outside.
import { createServer } from 'node:net';

const server = createServer().listen(Number(process.argv[2]), '127.0.0.1', () => {
  process.send?.('listening', server, () => process.exit());
});
