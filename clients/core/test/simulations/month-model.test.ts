// The exceptions of the month's model must not cover more than they say.

import t from 'tap';
import { Facts } from '../../testing/month/model/facts.ts';
import { isContested } from '../../testing/month/model/limits.ts';
import { shareActs, storedBy } from '../../testing/month/model/stored.ts';
import {
  isTooOldOn,
  mailLimits,
  seeMail,
  setLimit,
} from '../../testing/month/model/time-limits.ts';

function threePeople(nowMs = () => 0): Facts {
  const facts = new Facts(nowMs);
  for (const device of ['a1', 'b1', 'c1']) {
    facts.addDevice(device);
    facts.join(device);
  }
  facts.write('c1', 'm1', undefined);
  return facts;
}

t.test('a removal leaves only that in doubt which has not reached the remover', async (t) => {
  const facts = threePeople();
  const passedOn = facts.writeAbout('c1', 'm1');
  shareActs(facts, ['b1', 'c1']);
  shareActs(facts, ['a1', 'b1']);
  const lacked = facts.writeAbout('c1', 'm1');
  shareActs(facts, ['b1', 'c1']);
  facts.remove('a1', 'c', storedBy(facts, 'a1'));
  t.same([isContested(facts, passedOn), isContested(facts, lacked)], [false, true]);
});

t.test('a lifted limit excuses only a device that could not read the mailbox', async (t) => {
  let nowMs = 0;
  const facts = threePeople(() => nowMs);
  const message = facts.message('m1');
  message.times.add(nowMs);
  for (const days of [7, 0]) setLimit(facts, 'a1', days);
  mailLimits(facts, 'a1');
  nowMs = 8 * 24 * 3_600_000;
  for (const device of facts.devices.values()) device.seenMs = nowMs;
  seeMail(facts, 'b1', 'mail');
  seeMail(facts, 'c1', 'nothing');
  t.same([isTooOldOn(facts, message, 'b1'), isTooOldOn(facts, message, 'c1')], [false, true]);
});
