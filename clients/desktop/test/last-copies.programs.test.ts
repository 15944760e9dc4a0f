// The commands that erase files say so if nobody else has them. With a real node, an agent and real WebRTC connections.

import { join } from 'node:path';
import { fileOf } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.renameMe('Ada', 200);
await ada.rockpool.createPool('Rowing');
const ben = await TestPerson.create(join(dir, 'ben'), node.origin, await ada.invite());
const agent = await linkAgent(join(dir, 'agent'), ben);

t.teardown(async () => {
  await agent.end('SIGKILL');
  await stopForGood([ada, ben]);
  await node.stop();
});

/** Waits until the agent knows this of its files. */
const untilCache = (field: string, count: number) =>
  until(async () => {
    const { events } = await runHere(agent.data, ['files', 'cache', '--json']);
    return events[0]?.[field] === count;
  });

async function deleteFile(person: TestPerson): Promise<void> {
  const file = () => person.rockpool.view().pools[0]?.files[0];
  await person.until('it has the file', () => file()?.transfer.state === 'complete');
  const deleted = await person.rockpool.deleteFileHere(person.poolId, file()?.id ?? '');
  if (!deleted.ok) throw new Error(deleted.error.code);
}

t.test("leaving names the files that only the person's devices have", async (t) => {
  await ada.rockpool.offerFile(ada.poolId, fileOf('oars.txt', new Uint8Array(9_000)));
  await untilCache('bytes', 9_000);
  await deleteFile(ada);
  await untilCache('onlyMineFiles', 1);
  const leave = ['pools', 'leave', 'rowing'];
  t.match(await runHere(agent.data, leave, { isTyped: true, input: [Buffer.from('n\n')] }), {
    code: 1,
    errors: /^1 file with 9\.0 KB may exist only on your devices, and will be erased\..*DECLINED/s,
  });
  t.match((await runHere(agent.data, [...leave, '--json'])).events, [
    { event: 'failed', code: 'CANNOT_ASK', message: /Leave Rowing\?$/, remedy: /--yes/ },
  ]);
});

t.test('signing out asks before it deletes the only copy of a file', async (t) => {
  await deleteFile(ben);
  await untilCache('onlyHereFiles', 1);
  await agent.end('SIGTERM');
  const answer = (typed: string) =>
    runHere(agent.data, ['agent', '--sign-out'], {
      env: agent.env,
      isTyped: true,
      input: [Buffer.from(typed)],
    });
  for (const flags of [[], ['--json']]) {
    t.match(await runHere(agent.data, ['agent', '--sign-out', ...flags], { env: agent.env }), {
      code: 1,
      errors: /only on this device\. Sign out.*--yes.*CANNOT_ASK/,
    });
  }
  const question = /^1 file with 9\.0 KB may exist only on this device\. Sign out.* \[y\/N\]/;
  const declined = await answer('\n');
  t.match(declined, { code: 1, errors: question });
  t.match(declined.errors, /SIGN_OUT_DECLINED/);
  t.match(await answer('y\n'), { code: 0, errors: question, out: /signed out/ });
  await ben.until('it is gone', ({ me }) => me?.devices.length === 1);
});
