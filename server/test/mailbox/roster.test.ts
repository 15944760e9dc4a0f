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
        roster.decide(isLeader, nowMs);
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
  t.equal(restarted(58, { b: { choice } }), 'a');
  t.equal(restarted(6, { b: { choice } }), 'b');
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
