import t from 'tap';
import {
  deliveredMessage,
  nobodyOnlineMessage,
  unfinishedMessage,
} from '../src/features/files/send-messages.ts';

t.test('messages name the recipients of a file', (t) => {
  const pool = (members: number) => ({ name: 'Book club', members });
  t.equal(
    deliveredMessage('a.txt', 1, pool(2)),
    'a.txt is on 1 device of other people in Book club.',
  );
  t.equal(deliveredMessage('a.txt', 2, pool(1)), 'a.txt is on 2 other devices in Book club.');
  t.match(
    nobodyOnlineMessage(['Ben'], pool(2)),
    /online\. Ben has to come online\. The agent then/,
  );
  t.match(nobodyOnlineMessage(['Ben', 'Cleo'], pool(3)), /\. Ben or Cleo has to come online\./);
  t.match(nobodyOnlineMessage(['Ben', 'Cleo'], pool(9)), /\. Ben, Cleo or somebody else has to/);
  t.match(
    nobodyOnlineMessage([], pool(1)),
    /^Nobody else is in .*, and none of your other devices is online/,
  );
  t.end();
});

t.test('a long list of files is shortened', (t) => {
  const names = Array.from({ length: 12 }, (_, at) => `${at}.txt`);
  t.match(unfinishedMessage(names, []), /^Not offered: 0\.txt, .*, 9\.txt and 2 more\./);
  t.equal(unfinishedMessage([], []), '');
  t.end();
});
