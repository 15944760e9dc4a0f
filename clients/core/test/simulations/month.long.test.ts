// A few seeds of `npm run sim:month`, and what its own parts must do.

import t from 'tap';
import { Violation } from '../../testing/month/model/violation.ts';
import { replay, simulateMonth } from '../../testing/month/month.ts';
import { shrink } from '../../testing/month/shrink.ts';
import { DEFAULTS, parsePlan, type Step, textOf } from '../../testing/month/steps.ts';

t.test('people who come at different times for 120 days break no property', async (t) => {
  const done = new Set<string>();
  for (const [seed, servers, flags] of [
    [1, DEFAULTS, ''],
    // This is the first seed that has a private chat and small disks.
    [12, DEFAULTS, ''],
    [6, {}, '--mailbox none'],
  ] as const) {
    const { violation, counts } = await simulateMonth({ seed, people: 4, days: 120, ...servers });
    t.equal(violation?.message, undefined, `npm run sim:month -- --seed ${seed} ${flags}`);
    for (const verb of Object.keys(counts)) done.add(verb);
  }
  const verbs = ['edit', 'delete', 'whisper', 'file', 'read', 'remove', 'shut-out', 'restore'];
  for (const verb of [...verbs, 'chat', 'small-disk', 'level']) t.ok(done.has(verb), verb);
});

t.test(
  'with a mailbox that fails at times, also devices that never meet get everything',
  async (t) => {
    for (const [mailbox, backup, seed] of [
      ['together', true, 6],
      ['apart', true, 1],
      ['apart', false, 2],
    ] as const) {
      const { violation, counts } = await simulateMonth({
        seed,
        people: 3,
        days: 40,
        mailbox,
        backup,
      });
      const command = `npm run sim:month -- --seed ${seed} --people 3 --days 40 --mailbox ${mailbox} ${backup ? '--backup' : ''}`;
      t.equal(violation?.message, undefined, command);
      t.ok(counts['mailbox'] && counts['send']);
    }
  },
);

t.test('devices that never meet differ without the mailbox', async (t) => {
  const run = async (last: string) => {
    const plan = `use-mailbox apart; a1 invite i1 1; b1 join i1; a1 send m1; seconds 3; ${last}; b1 come; seconds 3`;
    let shown: unknown;
    await replay(1, parsePlan(plan), (_step, _wasPossible, scene) => {
      shown = scene.running.map((it) => scene.screenOf(it)?.messages.map(({ label }) => label));
    });
    return shown;
  };
  t.same([await run('a1 go'), await run('a1 go; mailbox empty')], [[['m1']], [[]]]);
});

t.test(
  '[POOL-15] both renewals of a backup keep their logs when their person leaves',
  async (t) => {
    const plan = `level 3; a1 invite i0 2; b1 join i0; c1 join i0
    a1 send m1; meet; b1 copy; c1 go; hours 1500
    b1 come; seconds 10; b1 react m1 on; b1 react m1 off; b1 react m1 on; meet
    b1 restore; b1 come; seconds 10; meet; b1 remove b; meet; c1 come; meet`;
    t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test('[REC-16] a ruling holds while the phone that made it is being replaced', async (t) => {
  const plan = `a1 invite i0 2; b1 join i0; c1 join i0; meet; a1 go; c1 send m1; meet; b1 go; c1 go
    a1 remove c; b1 come; meet; a1 disown c; meet; a1 go; b1 go
    a2 sign-in browser; a2 shut-out a1; a2 go; b1 come; seconds 10; b1 restart`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test('a first sync ends although a backup has forked the log of its expired keys', async (t) => {
  const plan = `level 3; a2 sign-in browser; meet; a1 copy; a1 send m1; a1 send m2; meet; a1 restore; a2 go
    hours 1500; a2 come; seconds 10; a2 go; hours 800; a1 wrong-clock -7; a1 send m3; gather`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test('a question lists no message that was deleted after it was read', async (t) => {
  const plan = `a1 invite i0 3; b1 join i0; c1 join i0; a1 go; c1 send m1; c1 send m2; meet; b1 go
    c1 go; a2 sign-in browser; a2 remove c; a2 go; b1 come; a1 come; meet; a1 role b owner
    meet; b1 delete m1; meet`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test(
  'a newcomer whose invite hides the history holds nothing for those who lack the rule',
  async (t) => {
    const plan = `a1 history sinceJoining; a1 invite i0 2; a1 go; b1 join i0; b1 send m1; c1 join i0
    seconds 10`;
    t.equal((await replay(2, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test('the line for a deleted message goes when it turns out to be hidden', async (t) => {
  const plan = `a2 sign-in browser; a1 invite i0 1; meet; a2 go; a1 history sinceJoining; a1 go
    a2 send m1; a2 delete m1; b1 join i0; meet; a1 come; meet; b1 restart`;
  t.equal((await replay(3, parsePlan(plan))).violation?.message, undefined);
});

t.test(
  'a backup that brings back moved records doubles none, and hides no later one',
  async (t) => {
    const plan = `a1 invite i0 1; b1 join i0; meet; b1 go; a1 wrong-clock 7; a1 send m1; a1 go; a1 copy
    a1 come; b1 come; meet; b1 go; a1 go; a1 restore; hours 200; a1 send m2; gather`;
    t.equal((await replay(4, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test(
  'a backup that brings back moved records doubles none if its second log forks too',
  async (t) => {
    const plan = `a1 invite i0 1; b1 join i0; a1 send m0; meet; b1 go; a1 wrong-clock 7; a1 send m1
    a1 go; a1 copy; a1 come; b1 come; meet; b1 go; a1 go; a1 restore; hours 200
    a1 send m2; a1 edit m0 e3; gather`;
    t.equal((await replay(4, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test('a whisper gets a grant if its writer knew only expired keys of a device', async (t) => {
  const plan = `level 3; a1 invite i0 1; b1 join i0; meet; a2 sign-in phone; meet; a1 go; a2 go
    b1 go; hours 1500; a2 come; b1 come; meet; b1 go; a2 sign-out; a1 come; seconds 10
    a1 go; hours 800; b1 whisper m1 a; gather`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test(
  'a clock that is behind counts no expired keys beside the new sign-in of their device',
  async (t) => {
    const plan = `level 3; a1 invite i0 1; b1 join i0; a1 send m1; meet; a1 go; b1 go; hours 1500; a1 come
    seconds 10; a1 go; hours 700; b1 come; a1 come; meet; b1 go; a1 go; a1 wrong-clock -7`;
    t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test(
  'a removal that only neighbours have shown outlasts a restart after its signer has left',
  async (t) => {
    const plan = `a1 invite i0 2; b1 join i0; c1 join i0; a2 sign-in desktop; meet; b1 lose-server
    a1 remove c; meet; a1 sign-out; meet; b1 restart`;
    t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test('the history of files keeps no name of a moved file that was deleted', async (t) => {
  const plan = `a1 invite i0 1; b1 join i0; meet; a1 copy; a1 send m1; meet; b1 go; a1 restore
    a1 file m2; a2 sign-in desktop; meet; b1 come; meet; a2 delete m2; meet`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test('a copy counts no more for keys that a restored backup has renewed again', async (t) => {
  const plan = `level 3; a1 invite i0 1; b1 join i0; meet; a1 copy; b1 go; hours 1500; a1 come; b1 come; meet
    a1 file m1; meet; b1 go; a1 restore; a1 come; seconds 10; a1 sign-out; b1 come; meet
    b1 drop m1 keep-last`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test('what a restored device had read stays read on all devices of its person', async (t) => {
  const plan = `a1 invite i0 1; b1 join i0; b2 sign-in desktop; a1 send m1; a1 send m2; a1 send m3
    a1 send m4; meet; a1 go; b2 copy; b2 read m2; meet; b1 go; b2 restore; b2 read m4
    seconds 5; gather`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test('a record that a restored device has moved a second time is there once', async (t) => {
  const plan = `a1 invite i0 1; b1 join i0; meet; b1 go; a1 wrong-clock 7; a1 send m1; a1 go; a1 copy
    a1 come; b1 come; meet; a1 send m2; meet; b1 go; a1 restore; a1 come; seconds 10
    a1 send m3; gather`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test(
  'what was read of a restored device marks no lost message as read on another device',
  async (t) => {
    const plan = `a1 invite i0 2; b1 join i0; c1 join i0; b2 sign-in desktop; meet; b1 go; b2 go
    a1 copy; a1 send m1; meet; c1 go; a1 restore; a1 send m2; b1 come; meet; b1 read all
    seconds 5; gather`;
    t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test(
  'a lost message that was read stays read where the one in its place was read too',
  async (t) => {
    const plan = `a1 invite i0 1; b1 join i0; b2 sign-in desktop; meet; b2 go; a1 copy; a1 send m1; meet
    b1 read all; seconds 5; b1 go; a1 restore; a1 send m2; b2 come; meet; b2 read all
    seconds 5; gather`;
    t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
  },
);

t.test('a place that was vacated stays unread after a restart', async (t) => {
  const plan = ` a1 invite i0 2; b1 join i0; c1 join i0; meet; b1 go; a1 copy
    a1 send m1; meet; c1 go; a1 restore; a1 send m2; b1 come; meet; b1 read all; seconds 5
    c1 come; meet; meet; b1 restart; meet; b1 restart; b1 read all; meet; b1 restart`;
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});

t.test('a thief who has extended a device reads nothing after its removal', async (t) => {
  const plan = `use-mailbox together; use-backup; level 3; a1 invite i0 1; b1 join i0; meet; a1 copy
    hours 1500; a1 come; meet; level 4; a1 stolen; hours 24; meet; hours 8760; meet; a1 go
    a2 sign-in phone; a2 shut-out a1; a3 from-copy a1; a1 come; meet; a2 send m1; b1 send m2
    meet; hours 8760; a2 send m3; b1 whisper m4 a; gather`;
  const { violation, counts } = await replay(1, parsePlan(plan));
  t.same([violation?.message, counts['shut-out'], counts['from-copy']], [undefined, 1, 1]);
});

t.test('a seed decides the whole run, and its steps repeat it', async (t) => {
  const options = { seed: 5, people: 3, days: 7, ...DEFAULTS };
  const first = await simulateMonth(options);
  t.equal(first.violation?.message, undefined);
  t.equal((await simulateMonth(options)).trace, first.trace);
  const printed = first.steps.map(textOf).join('; ');
  t.equal((await replay(options.seed, parsePlan(printed))).trace, first.trace);
});

t.test('another seed gives the same steps other keys', async (t) => {
  const steps = parsePlan('a1 send m1');
  t.not((await replay(1, steps)).trace, (await replay(2, steps)).trace);
});

t.test('a failure shrinks to the steps that it needs', async (t) => {
  const run = (steps: readonly Step[]) =>
    replay(1, steps, (step, wasPossible) => {
      if (step.verb === 'edit' && wasPossible) throw new Violation('works', 'an edit was made');
    });
  const plan = 'a1 send m1; a2 sign-in phone; a1 send m2; hours 5; a1 go; a1 edit m2 e3; meet';
  const { steps } = await shrink(await run(parsePlan(plan)), run);
  t.same(steps.map(textOf), ['a1 send m2', 'a1 edit m2 e3']);
});

t.test('a step that is unknown, or lacks an argument, is refused', async (t) => {
  t.throws(() => parsePlan('a1 dance'), /unknown step: a1 dance/);
  t.throws(() => parsePlan('a1 edit m1'), /must have the form: edit MESSAGE EDIT/);
});

t.test('a message that expires in a sleeping pool stops counting as it is hidden', async (t) => {
  const plan = 'a1 invite i0 3; b1 join i0; a1 kept-days 30; b1 send m2; hours 466; hours 523';
  t.equal((await replay(1, parsePlan(plan))).violation?.message, undefined);
});
