// Times each call of the library: the program's main thread and the agent together.
import type { Sample } from '../harness/bench.ts';
import { deleteAtNeighbour } from './commands.ts';
import {
  inDays,
  type Member,
  newcomer,
  offeredFile,
  offeredFolder,
  POOL,
  SMALL_POOL,
} from './member.ts';
import { Stopwatch, settled } from './stopwatch.ts';

const UNTIMED = { 'folders giveUp': 'It needs content that was lost.' };

type Library = Member['library'];

export async function timeLibrary(member: Member): Promise<Sample> {
  const watch = new Stopwatch('library', member.agentMs, () => {
    const { user, system } = process.threadCpuUsage();
    return (user + system) / 1000;
  });
  const declared: string[] = [];
  const timed = <Calls extends object>(calls: Calls, prefix = ''): Calls => {
    const entries = Object.entries(calls).map(([key, it]) => {
      if (typeof it !== 'function') return [key, timed(it, `${key} `)];
      declared.push(prefix + key);
      return [key, (...args: unknown[]) => watch.time(prefix + key, async () => it(...args))];
    });
    return Object.fromEntries(entries);
  };
  const library = await watch.time('connect', () => member.connect({ data: member.agent.data }));
  const agent = timed(library);
  for (const steps of [messages, events, pools, files, folders]) await steps(member, agent);
  await watch.time('events', async () => {
    for await (const _ of library.events({ last: 1 })) break;
  });
  await watch.time('close', async () => library.close());
  return watch.sample(declared, UNTIMED);
}

async function messages({ oldWords }: Member, agent: Library): Promise<void> {
  await agent.messages();
  const sent = await agent.say(POOL, 'See you at noon');
  await agent.react(sent, '👍');
  await agent.edit(sent, 'See you at one');
  await agent.forward(sent, SMALL_POOL);
  const [old = ''] = await agent.search(oldWords(), { pool: POOL });
  await agent.reply(old, 'That was long ago');
  await agent.retract(sent);
  const poll = await agent.createPoll(POOL, { question: 'When?', options: ['Now', 'Later'] });
  await agent.vote(POOL, poll, [0]);
  await agent.closePoll(POOL, poll);
}

async function events(_: Member, agent: Library): Promise<void> {
  const plan = { title: 'Race', start: inDays(9), zone: 'UTC', until: inDays(90) };
  const event = await agent.planEvent(POOL, { ...plan, repeat: 'weekly' });
  await agent.editEvent(POOL, event, { ...plan, repeat: 'weekly', place: 'Pier 3' });
  await agent.listEvents(POOL);
  await agent.answerEvent(POOL, event, 'yes');
  await agent.changeEventDate(POOL, event, inDays(16), { isCancelled: true });
  await agent.remindOfEvent(POOL, event);
  await agent.eventAttendance(POOL, event);
  await agent.eventCalendar(POOL, event);
  await agent.cancelEvent(POOL, event);
}

async function pools(member: Member, agent: Library): Promise<void> {
  await agent.pools();
  await agent.members(POOL);
  await agent.mailbox(POOL);
  await agent.setMailbox(SMALL_POOL, true);
  await agent.setBackup(SMALL_POOL, true);
  await agent.repairBackup(SMALL_POOL);
  const invite = await agent.invite(POOL, { until: inDays(20) });
  await agent.extend(POOL, invite, inDays(40));
  await agent.withdraw(POOL, invite);
  const person = await newcomer(member);
  await settled(member.agentMs);
  await agent.silence(POOL, person);
  await agent.startChat(POOL, person);
  await agent.remove(POOL, person);
  const audio = { codec: 'opus', sampleRate: 48_000, channels: 2 };
  await (await agent.broadcast(POOL, { audio })).end();
}

async function files(member: Member, agent: Library): Promise<void> {
  await agent.unlink(await agent.link(await agent.send(POOL, await member.newFile())));
  const offered = await offeredFile(member);
  await agent.save(offered, member.newPath('saved'));
  await agent.deleteHere(offered);
}

async function folders(member: Member, { folders }: Library): Promise<void> {
  const own = await folders.share(await member.newFolder(), { pool: SMALL_POOL });
  await folders.wait(own);
  await folders.list();
  for (const name of ['status', 'paths', 'changes', 'pause', 'resume', 'scan', 'confirm'] as const)
    await folders[name](own);
  await folders.set(own, { binBytes: 2e9 });
  await folders.move(own, member.newPath('moved'));
  for (const name of ['leave', 'end', 'bringBack'] as const) await folders[name](own);
  const [offered, file] = [await offeredFolder(member), 'part-0/file-0'];
  await folders.join(offered, member.newPath('joined'), { onDemand: true });
  await folders.get(offered, 'part-0');
  await deleteAtNeighbour(member, offered, file);
  await folders.versions(offered);
  await folders.restore(offered, file);
  await member.library.folders.wait(offered);
  await folders.free(offered, 'part-0');
}
