// What a page can reach through its agent beyond the engine's actions.
import t from 'tap';
import { chosenPath, keepChosen } from '../src/agent/chosen-paths.ts';
import type { Caller } from '../src/agent/control-server.ts';
import { features } from './kit/request-handler.ts';

t.test('a window has none of the requests that take a path', async (t) => {
  const ofWindows = await features.windowRequests();
  const alsoOfCommands = [...features.requests].filter(
    ([op, { run }]) => ofWindows.get(op)?.run === run,
  );
  t.same(
    alsoOfCommands.map(([op]) => op),
    ['limits'],
  );
  t.ok(ofWindows.has('save'));
});

t.test('an id stands for a path only in the window that has chosen it', async (t) => {
  const [own, other] = [{}, {}] as [Caller, Caller];
  const { id } = keepChosen(own, '/users/ada/tides.txt');
  t.equal(chosenPath(own, id), '/users/ada/tides.txt');
  t.throws(() => chosenPath(other, id), { code: 'WINDOW_CHOICE_UNKNOWN' });
  t.throws(() => chosenPath(own, '/users/ada/tides.txt'), { code: 'WINDOW_CHOICE_UNKNOWN' });
});
