// A transfer must arrive unchanged, only its own CPU time counts, and transfers between real processes work.
import { createHash } from 'node:crypto';
import t from 'tap';
import { cpuOf, cpuSpent } from '../src/transfer/cpu-by-process.ts';
import { plainAgent, plainTransfer } from '../src/transfer/plain-transfer.ts';
import { ReceiveBuffer } from '../src/transfer/receive-buffer.ts';
import { splitCandidates } from '../src/transfer/split-candidates.ts';
import { tlsTransfer } from '../src/transfer/tls-transfer.ts';
import { measureTransfer, type Transfer } from '../src/transfer/transfer.ts';
import { transferBench } from '../src/transfer/transfer-bench.ts';

const MIB = 2 ** 20;
/** Larger than any process id of the kernel. */
const NO_PID = 2 ** 30;

/** `cpuSeconds` are its readings. The last one stays, and grows while the bytes are sent. */
function transfer(changes: Partial<Transfer> = {}, cpuSeconds = [0]): Transfer {
  let sending = 0;
  return {
    prepare: async () => {},
    async send() {
      sending += 0.5;
      return 2000;
    },
    digests: async () => ({ sent: 'same', received: 'same' }),
    async cpu() {
      const seconds = cpuSeconds.length > 1 ? cpuSeconds.shift() : cpuSeconds[0];
      return new Map([[1, (seconds ?? 0) + sending]]);
    },
    stop: async () => {},
    ...changes,
  };
}

t.test('a transfer is measured in MiB per second and CPU seconds per GiB', async (t) => {
  t.same(await measureTransfer(transfer(), 64 * MIB), { mibPerSecond: 32, cpuPerGib: 8 });
});

t.test('a transfer begins only when the endpoints are at rest', async (t) => {
  t.equal((await measureTransfer(transfer({}, [0, 1, 2]), 64 * MIB)).cpuPerGib, 8);
});

t.test('changed bytes and a failed transfer cause an error', async (t) => {
  const changed = transfer({ digests: async () => ({ sent: 'this', received: 'that' }) });
  await t.rejects(measureTransfer(changed, MIB), /this was sent, but that arrived/);
  const broken = transfer({ send: () => Promise.reject(new Error('cut')) });
  await t.rejects(measureTransfer(broken, MIB), /cut/);
});

t.test('CPU time is correct if processes start or end meanwhile', async (t) => {
  const before = new Map([
    [1, 10],
    [2, 5],
  ]);
  const after = new Map([
    [1, 11],
    [3, 0.5],
  ]);
  t.equal(cpuSpent(before, after), 1.5);
  t.same([...cpuOf([process.pid, NO_PID]).keys()], [process.pid]);
});

t.test('received bytes are stored in order, and surplus bytes are refused', async (t) => {
  const arriving = new ReceiveBuffer(3);
  arriving.add(Uint8Array.of(1, 2));
  t.throws(() => arriving.add(Uint8Array.of(3, 4)), RangeError);
  t.ok((await arriving.timed(() => arriving.add(Uint8Array.of(3)))) >= 0);
  t.equal(
    arriving.digest(),
    createHash('sha256')
      .update(Uint8Array.of(1, 2, 3))
      .digest('hex'),
  );
});

t.test('the candidates are separated from the offer', async (t) => {
  const kept = ['v=0', 'a=mid:0', 'a=setup:actpass'];
  const candidate = 'candidate:1 1 UDP 2114977791 192.0.2.2 52914 typ host';
  const sdp = [...kept, `a=${candidate}`, 'a=end-of-candidates', ''].join('\r\n');
  t.same(splitCandidates(sdp), { offer: [...kept, ''].join('\r\n'), candidates: [candidate] });
});

t.test(
  'a data channel and a TLS socket between two real processes are measured twice',
  async (t) => {
    for (const open of [
      () => plainTransfer([plainAgent, plainAgent], MIB),
      () => tlsTransfer(MIB),
    ]) {
      const opened = await open();
      t.teardown(() => opened.stop());
      for (const _ of [1, 2]) t.ok((await measureTransfer(opened, MIB)).mibPerSecond > 0);
    }
  },
);

t.test('there are ratios for all pairs of platforms', async (t) => {
  const keys = (await transferBench.contestants()).map(({ key }) => key);
  t.same(keys, ['ours', 'bare', 'tls']);
  const ratios = transferBench.ratios.map(({ key }) => key);
  for (const key of ['browserBrowser', 'agentAgent', 'agentBrowser', 'tls.agentAgent']) {
    t.ok(ratios.includes(key), key);
  }
});

t.test('--parts chooses the pairs, and refuses others', async (t) => {
  await transferBench.contestants(undefined, { seed: 1, parts: 'browserBrowser' });
  t.same(
    transferBench.ratios.map(({ key }) => key),
    ['browserBrowser', 'cpuPerGib.browserBrowser'],
  );
  await t.rejects(
    transferBench.contestants(undefined, { seed: 1, parts: 'page' }),
    /--parts takes/,
  );
});
