// Which STUN server a new connection uses.

import type { StunProbeOptions, StunProbeResult } from '@rockpool/stun';
import t from 'tap';
import { StunChoice } from '../src/platform/adapters/stun-choice.ts';

const NEAR = 'stun:192.0.2.1:3478';
const FAR = 'stun:192.0.2.2:3478';
const SIX = 'stun:[2001:db8::1]:3478';
const URLS = [SIX, FAR, NEAR];
const RTT_MS: Readonly<Record<string, number>> = { '192.0.2.1': 5, '192.0.2.2': 80 };

/** A StunChoice for which only these hosts answer. */
function choiceWith(answering: Set<string>) {
  let probes = 0;
  const probe = async ({ host }: StunProbeOptions): Promise<StunProbeResult> => {
    probes += 1;
    if (!answering.has(host)) return { ok: false, code: 'STUN_NO_ANSWER' };
    const family = host.includes(':') ? 6 : 4;
    return { ok: true, address: '203.0.113.9', family, port: 9, rttMs: RTT_MS[host] ?? 1 };
  };
  return { choice: new StunChoice(probe), probes: () => probes };
}

t.test(
  'the fastest server over IPv4 is chosen, and one over IPv6 if no other answers',
  async (t) => {
    const answering = new Set(['192.0.2.1', '192.0.2.2', '2001:db8::1']);
    const { choice } = choiceWith(answering);
    for (const expected of [NEAR, FAR, SIX]) {
      await choice.probeAll(URLS);
      t.same(choice.pick(URLS), [expected]);
      answering.delete([...answering][0] ?? '');
    }
  },
);

t.test('if no server has answered, each is used in turn, and all are probed once', async (t) => {
  const { choice, probes } = choiceWith(new Set());
  const picked = [1, 2, 3, 4].map(() => choice.pick([...URLS, 'stuns:no.example']));
  t.same(picked, [[SIX], [FAR], [NEAR], [SIX]]);
  t.equal(probes(), URLS.length);
  await choice.probeAll(URLS);
  t.same(choice.pick([]), []);
  t.same(choice.pick(['stuns:no.example']), []);
});

t.test('a server that is no longer in the list is not chosen', async (t) => {
  const { choice } = choiceWith(new Set(['192.0.2.1', '192.0.2.2']));
  await choice.probeAll(URLS);
  t.same(choice.pick([FAR]), [FAR]);
});
