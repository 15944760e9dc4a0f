// What the copies on standbys add to leaving a text, and how soon mail can be read after the active machine has died.
import { setTimeout as sleep } from 'node:timers/promises';
import type { HttpPort } from '@rockpool/client-core';
import { Person } from '@rockpool/e2e';
import { decodeCbor, encodeCbor } from '@rockpool/protocol';
import { MAILBOX_PATH, MAILBOX_REQUESTS } from '@rockpool/protocol/mailbox';
import type { Sample } from '../harness/bench.ts';
import type { EngineDevice } from './engine-device.ts';
import { startMachines } from './machines.ts';
import { depositTimes } from './page-times.ts';
import { ownerWithMailbox, settingAround } from './setting.ts';

const TAKEOVER_MAX_MS = 60_000;
const ASK_EVERY_MS = 200;
const ASK_LIMITS = { timeoutMs: 20_000, answerBytesMax: 2 ** 20 };

export async function timesOnMachines(count: 1 | 3): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const setting = await settingAround(running, (it) => startMachines(running, it, count));
  const { cluster } = setting;
  const { owner, invite } = await ownerWithMailbox(setting);
  const writer = await Person.in(await setting.browser(), 'writer');
  await writer.joinAsNewcomer(invite);
  await owner.say('welcome');
  await writer.reads('welcome');
  await owner.stop();
  if (count > 1) await cluster.untilInStep();
  const depositMs = (await depositTimes(writer, 'answer')).median;
  if (count === 1) return { depositMs };

  cluster.leadToStandby();
  const depositThroughStandbyMs = (await depositTimes(writer, 'further')).median;
  await writer.page.context().close();
  const readMail = await uploadMail(owner);
  const before = await readMail();
  if (before === undefined) throw new Error('the mail cannot be read');
  await cluster.untilInStep();
  const killedMs = performance.now();
  await cluster.killActive();
  while ((await readMail()) !== before) {
    if (performance.now() - killedMs > TAKEOVER_MAX_MS) throw new Error('the mail is not back');
    await sleep(ASK_EVERY_MS);
  }
  const readAgainSeconds = (performance.now() - killedMs) / 1000;
  return { depositMs, depositThroughStandbyMs, readAgainSeconds };
}

/**
 * Uploads a text, stops the device, and returns a function that reads the records in the namespace with its ticket. A
 * running device would prove nothing: it would upload lost mail again, or read it from the pool's backup.
 */
async function uploadMail(device: EngineDevice) {
  const { http } = device.platform;
  if (http === undefined) throw new Error('the device has no HTTP');
  let authorization = '';
  const send: HttpPort['send'] = (request) => {
    if (request.path === `${MAILBOX_PATH}/put`) authorization = request.authorization ?? '';
    return http.send(request);
  };
  device.start({ http: { send } });
  await device.untilPool('the owner is back', ({ mailbox }) => mailbox?.isOn === true);
  await device.say('before the end');
  await device.untilUploaded();
  await device.stop();
  const ask = async (name: 'look' | 'read', fields: object) => {
    const [path, body] = [`${MAILBOX_PATH}/${name}`, encodeCbor({ v: 1, ...fields })];
    const answer = await http.send({ path, body, authorization, ...ASK_LIMITS }).answer;
    return answer?.body ?? new Uint8Array();
  };
  const listed = decodeCbor(await ask('look', {}), MAILBOX_REQUESTS.look.answer, Infinity);
  const parts = (listed.ok ? listed.value.streams : [])
    .filter(({ kind }) => kind === 'records')
    .flatMap(({ account, kind, name, ranges }) =>
      ranges.map(([from, to]) => ({ account, kind, name, from, to })),
    );
  return async () => {
    const read = decodeCbor(await ask('read', { parts }), MAILBOX_REQUESTS.read.answer, Infinity);
    return read.ok && read.value.items.length > 0 ? JSON.stringify(read.value.items) : undefined;
  };
}

// For this part alone.
if (import.meta.main) {
  const [oneMachine, threeMachines] = [await timesOnMachines(1), await timesOnMachines(3)];
  const replicatedLeave = Number(threeMachines['depositMs']) / Number(oneMachine['depositMs']);
  const figures = { oneMachine, threeMachines, ratio: { replicatedLeave } };
  process.stdout.write(`${JSON.stringify(figures)}\n`);
}
