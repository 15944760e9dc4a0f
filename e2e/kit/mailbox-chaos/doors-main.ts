// Runs in a machine's network. It leads the test's devices from the socket DOOR to the mailbox, and the mailbox to the test's key at KEY.
import { connect, createServer, type Socket } from 'node:net';

const [proxy = '', key = '', mailboxPort, keyPort] = process.argv.slice(2);

function passTo(open: () => Socket) {
  return createServer((outer) => {
    const inner = open();
    outer.on('error', () => inner.destroy()).pipe(inner);
    inner.on('error', () => outer.destroy()).pipe(outer);
  });
}

passTo(() => connect(Number(mailboxPort), '127.0.0.1')).listen(proxy);
passTo(() => connect(key)).listen(Number(keyPort), '127.0.0.1');
