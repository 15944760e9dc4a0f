// Usage: reverse-proxy-main.ts PORT NODE_PORT…. Runs the launcher's reverse proxy for nodes named 1, 2, …. Prints
// `ready` when all nodes are ready.
import { openReverseProxy } from '@rockpool/server';
import { until } from '@rockpool/system/testing';

const [port = 0, ...nodePorts] = process.argv.slice(2).map(Number);
const upstreams = nodePorts.map((nodePort, at) => ({ name: `${at + 1}`, port: nodePort }));
const proxy = await openReverseProxy({ port, upstreams });
process.stdin.on('end', () => process.exit()).resume();
await until('all nodes are ready', () => upstreams.every(({ name }) => proxy.ready(name)));
process.stdout.write('ready\n');
