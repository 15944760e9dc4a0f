import { importMutated } from '@rockpool/system/testing';
import t from 'tap';
import { type BrokenTransfer, interruptTransfer } from '../testing/interrupted-transfer.ts';
import { mutantOf } from '../testing/mutants/all-mutants.ts';

type Breaking = Pick<typeof import('../testing/interrupted-transfer.ts'), 'interruptTransfer'>;

/** The same events with a mutant that removes the guard. */
async function interruptTransferWith(
  id: string,
  kind: 'midway' | 'received',
): Promise<BrokenTransfer> {
  const mistaken: Breaking = await importMutated(
    mutantOf(id),
    'cluster/testing/interrupted-transfer.ts',
  );
  return mistaken.interruptTransfer(kind);
}

t.test('an interrupted snapshot transfer continues when the same node leads again', async (t) => {
  const { chunks, held, isInstalled } = await interruptTransfer('midway');
  t.ok(isInstalled);
  t.ok(held > 1);
  const again = chunks.filter((number) => number > 0 && number < held);
  t.same(again, [], 'chunks that the follower has are not sent again');
  const without = await interruptTransferWith('F16a', 'midway');
  t.notOk(without.isInstalled, 'without this rule the first chunk is sent forever');
});

t.test('a snapshot received in an earlier term is transferred again', async (t) => {
  const { chunks, held, isInstalled } = await interruptTransfer('received');
  t.ok(isInstalled);
  t.same([...new Set(chunks)].length, held, 'all chunks are sent');
  const without = await interruptTransferWith('F16b', 'received');
  t.notOk(without.isInstalled, 'without this rule the snapshot is never installed');
});
