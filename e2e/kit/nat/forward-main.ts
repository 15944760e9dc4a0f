// Usage: forward-main.ts FROM TO. Forwards TCP connections from one address and port to another. Each client of the lab
// reaches the reverse proxy by it at http://localhost, which browsers treat as secure. After SIGHUP it closes all
// connections and prints `cut`.
import { createConnection, createServer, type Socket } from 'node:net';

const [, , from = '', to = ''] = process.argv;
const open = new Set<Socket>();

function endpoint(text: string): { host: string; port: number } {
  const at = text.lastIndexOf(':');
  return { host: text.slice(0, at), port: Number(text.slice(at + 1)) };
}

function track(socket: Socket, other: () => Socket | undefined): void {
  open.add(socket);
  socket.on('error', () => {});
  socket.once('close', () => {
    open.delete(socket);
    other()?.destroy();
  });
}

const server = createServer((inside) => {
  const outside = createConnection(endpoint(to));
  track(inside, () => outside);
  track(outside, () => inside);
  inside.pipe(outside).pipe(inside);
});
process.on('SIGHUP', () => {
  for (const socket of open) socket.destroy();
  process.stdout.write('cut\n');
});
// Exit when the parent process ends.
process.stdin.on('end', () => process.exit()).resume();
const { host, port } = endpoint(from);
server.listen(port, host, () => process.stdout.write('ready\n'));
