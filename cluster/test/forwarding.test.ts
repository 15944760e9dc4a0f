import t from 'tap';
import { FRAME_KIND } from '../src/format/peer-frame.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { DrivenNodes } from '../testing/driven-nodes.ts';

t.test('a leader answers a forwarded command in the callback that sends its entry', async (t) => {
  const driven = await DrivenNodes.start({ machine: counterMachine, shardGroups: 1 });
  t.teardown(() => driven.stop());
  const [leader] = await driven.leaders([1]);
  const follower = driven.nodes.find((node) => node !== leader)!;
  const submit = () => follower.driver!.submissions.submit(1, 1, Uint8Array.of(120), 20_000);
  await submit();
  const entriesWithReply: number[] = [];
  driven.shouldDeliver = (from, { kind }) => {
    if (kind !== FRAME_KIND.proposalReply) return true;
    const at = from.sent.length;
    // A socket writes all frames together that it has got before the next tick.
    process.nextTick(() => {
      const sent = from.messagesFrom(at).filter(({ to }) => to === follower.id);
      entriesWithReply.push(sent.flatMap((it) => (it.kind === 'append' ? it.entries : [])).length);
    });
    return true;
  };
  await submit();
  t.strictSame(entriesWithReply, [1]);
});
