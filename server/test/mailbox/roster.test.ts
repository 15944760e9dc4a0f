import t from 'tap';
import { Roster } from '../../src/mailbox/standby/roster.ts';
import { type Heartbeat, TERMS } from '../../src/node-messages/mailbox-heartbeat.ts';

/** Returns a function that lets these mailboxes beat for some seconds, and names the active one. */
function node() {
  const roster = new Roster();
  let nowMs = 0;
  return (seconds: number, beats: Record<string, Partial<Heartbeat>>, isLeader = true) => {
    for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += 1000) {
      for (const [id, more] of Object.entries(beats)) {
        roster.hear({ id, address: `${id}:7410`, state: 'well', copiedMs: 1, ...more }, nowMs);
        roster.decide(isLeader, 3, nowMs);
      }
    }
    return roster.choice?.id;
  };
}
const [a, b, c] = [{}, {}, {}];

/** The heartbeat of an active mailbox with which these are in step. */
function inStep(count: number, ...ids: string[]): Partial<Heartbeat> {
  const position = { term: 1, index: 1 };
  return { copy: { position, percent: 0, holders: { since: position, count, ids } } };
}

t.test('[STBY-2] a standby with a copy takes over from a silent mailbox, and stays', async (t) => {
  const run = node();
  t.equal(run(60, { a, b, c }, false), undefined, 'only the leader chooses');
  t.equal(run(4, { a: inStep(1, 'a', 'c'), b, c }), 'a');
  t.equal(run(8, { b, c }), 'a');
  t.equal(run(2, { b, c }), 'c');
  const choice = { term: TERMS.first, id: 'a', address: 'a:7410' };
  t.equal(run(600, { a: { choice }, b, c: inStep(2, 'c', 'b') }), 'c');
  t.equal(run(4, { a, b, c: { state: 'broken' } }), 'b');
});

t.test('[STBY-2] waiting mail outlasts a restart, a paused leader and a slow start', async (t) => {
  const run = node();
  run(4, { a, b });
  run(600, {});
  t.equal(run(2, { b }), 'a', 'the leader was paused');
  run(1, { a: { state: 'stopping' }, b });
  t.equal(run(58, { b }), 'a');
  t.equal(run(6, { b }), 'b');

  const [restarted, choice] = [node(), { term: 7, id: 'a', address: 'a:7410' }];
  t.equal(restarted(9, { b: { choice } }), 'a');
  t.equal(restarted(3, { b: { choice } }), 'b', 'after a power cut it takes seconds');
  const emptied = { address: 'a:7410', copiedMs: 0 } as const;
  t.equal(node()(64, { b: { choice }, emptied }), 'b', 'an empty disk does not take over');
});

t.test(
  '[STBY-2] a standby in step takes over at once, and another one after a minute',
  async (t) => {
    const choice = { term: 5, id: 'a', address: 'a:7410' };
    const at = (index: number, more = {}) => ({
      choice,
      copy: { position: { term: 5, index }, percent: 0, ...more },
    });
    const since = { term: 5, index: 1 };
    const holding = (...ids: string[]) => ({ holders: { since, count: 1, ids: ['a', ...ids] } });
    const [run, stale] = [node(), { ...at(7), copiedMs: 9 }];
    run(4, { a: at(9, holding('c')), b: stale, c: at(9) });
    run(1, { a: { ...at(9), state: 'stopping' }, b: stale, c: at(9) });
    t.equal(run(3, { b: stale, c: at(9) }), 'c');

    const alone = node();
    alone(4, { a: at(9, holding()), b: stale, c: at(8) });
    t.equal(alone(64, { b: stale, c: at(8) }), 'a');
    t.equal(alone(4, { b: stale, c: at(8) }), 'c', 'the position counts, and not the clock');
  },
);

t.test(
  '[STBY-2] a mailbox that has served alone stays active when its cluster grows',
  async (t) => {
    const run = node();
    t.equal(run(4, { b, c }), 'b');
    const choice = { term: TERMS.servedAlone, id: 'a', address: 'a:7410' };
    t.equal(run(60, { a: { choice }, b, c }), 'a');
  },
);

t.test(
  '[STBY-2] a mailbox that lacks space hands over to a standby in sync that has more',
  async (t) => {
    const run = node();
    const [nearlyFull, full] = [{ trouble: 'noFiles' }, { trouble: 'full' }] as const;
    run(4, { a: inStep(1, 'a', 'b'), b, c });
    t.equal(run(60, { a: nearlyFull, b: nearlyFull, c }), 'a', 'c is not in step, and b no better');
    t.equal(run(60, { a: { trouble: 'quota' }, b, c }), 'a', 'a quota is the same everywhere');
    t.equal(run(4, { a: { ...inStep(2, 'a', 'b', 'c'), ...full }, b: nearlyFull, c }), 'c');
    t.equal(run(4, { a, b, c: { ...inStep(3, 'c', 'b'), trouble: 'cannotWrite' } }), 'b');
  },
);

t.test('[STBY-2] a closed port is not waited for, if all standbys find it closed', async (t) => {
  const run = node();
  run(4, { a: inStep(1, 'a', 'b', 'c'), b, c });
  const choice = { term: TERMS.first, id: 'a', address: 'a:7410' };
  const copy = { position: { term: 1, index: 1 }, percent: 99, isRefused: 1 } as const;
  const refused = { choice, copy };
  t.equal(run(60, { a, b: refused, c }), 'a');
  t.equal(run(2, { b: refused, c: refused }), 'b');
});

t.test('[STBY-2] nobody waits for a lost disk once every machine is back', async (t) => {
  const choice = { term: 7, id: 'a', address: 'a:7410' };
  const [standby, emptied] = [{ choice }, { address: 'a:7410', copiedMs: 0 }];
  t.equal(node()(9, { b: standby, emptied }), 'a', 'the third machine may have more');
  t.equal(node()(5, { b: standby, c: standby, emptied }), 'b');
});
