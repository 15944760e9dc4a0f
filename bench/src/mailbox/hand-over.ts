// How soon a page behind the slow link may stop: the mailbox has its text, and the node has the pushes for all other members.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Platform } from '@rockpool/client-core';
import { Person } from '@rockpool/e2e';
import {
  type Bytes,
  decodeCbor,
  encodeCbor,
  encodeRecordHeader,
  joinRecord,
  NO_RECORD,
  type PoolState,
  recordContent,
  recordSignInput,
  SALT_BYTES,
  sha256Bytes,
} from '@rockpool/protocol';
import {
  decodePush,
  encodePushPart,
  NOTIFY_PATH,
  notifyKeysSchema,
  pushEncryptionInfo,
} from '@rockpool/protocol/push';
import {
  PushServiceStub,
  type TestPerson,
  type TestSubscription,
} from '@rockpool/protocol/testing';
import type { Sample } from '../harness/bench.ts';
import { spreadOf } from '../harness/spread.ts';
import { succeed } from './engine-device.ts';
import { pressAndWait } from './page-times.ts';
import { ownerOfLargePool, startSetting } from './setting.ts';

const TEXTS = 7;
/** Above the least time between two pushes, so that the node sends each at once. */
const PAUSE_MS = 11_000;
/** A person does not write faster. */
const WRITING_MS = 1_000;
const zone = 'Europe/Berlin';

export async function handOverTimes(): Promise<Sample> {
  const [few, many] = [await timesWith(5), await timesWith(200)];
  return {
    handedOverMs: Math.max(few.median, many.median),
    'handedOverMsByMembers.5': few.median,
    'handedOverMsByMembers.200': many.median,
    slowestHandedOverMs: Math.max(few.max, many.max),
  };
}

async function timesWith(members: number) {
  await using running = new AsyncDisposableStack();
  const service = running.adopt(await PushServiceStub.start(), (it) => it.close());
  const setting = await startSetting(running, { ROCKPOOL_PUSH_SERVICES: service.origin });
  const { owner, others, state } = await ownerOfLargePool(setting, members - 1);
  const { rockpool, poolId, platform } = owner;
  const answer = await platform.sockets.request?.(NOTIFY_PATH);
  const keys = answer && decodeCbor(answer, notifyKeysSchema, answer.length);
  const { vapid, seal: encryptionKey } = keys?.ok ? keys.value : {};
  if (vapid === undefined || encryptionKey === undefined)
    throw new Error('the node sends no pushes');

  const ofOwner = service.subscribe(vapid);
  const { endpoint, key, auth } = ofOwner;
  succeed(await rockpool.setPushSubscription({ endpoint, key, auth, zone }));
  const browsers = [ofOwner];
  for (const person of others) {
    const browser = service.subscribe(vapid);
    browsers.push(browser);
    const records = await subscriptionRecords(
      platform,
      { state, seal: encryptionKey },
      person,
      browser,
    );
    succeed(await rockpool.receivePushed(poolId, records));
  }
  const sender = await Person.in(await setting.browser(), 'sender');
  await sender.joinAsNewcomer(succeed(await rockpool.invite(poolId)).link);
  await owner.say('welcome');
  await sender.reads('welcome');
  // The page gets the members' records from the owner meanwhile. If it lacks one, that member's push is missed below.
  await sleep(PAUSE_MS);
  await owner.stop();

  const times: number[] = [];
  await sleep(PAUSE_MS);
  while (times.length < TEXTS) {
    const text = `Training is at ${times.length + 1}.`;
    await sender.messageField.fill(text);
    await sleep(WRITING_MS);
    await sender.page.evaluate(() => performance.clearResourceTimings());
    const leftMs = await sender.button('Send').evaluate(pressAndWait, text);
    await sleep(PAUSE_MS);
    const missed = browsers.filter((browser) => !hasPush(service, browser, text)).length;
    if (missed > 0) throw new Error(`${missed} of ${browsers.length} members got no push`);
    times.push(await sender.page.evaluate(lastAnswerMs, leftMs));
  }
  return spreadOf(times);
}

function hasPush({ requests }: PushServiceStub, browser: TestSubscription, text: string): boolean {
  const last = requests.findLast(({ endpoint }) => endpoint === browser.endpoint);
  const push = last?.status === 201 ? decodePush(browser.decrypt(last.body)) : undefined;
  return push?.message.text === text && push.records.length > 0;
}

/**
 * Runs in the page. The time from Send until the last answer for a push, or for an upload before the text was marked as
 * uploaded.
 */
function lastAnswerMs(leftMs: number): number {
  const sentMs = performance.getEntriesByName('send').at(-1)?.startTime ?? 0;
  const answersMs = (path: string) =>
    performance
      .getEntriesByType('resource')
      .filter(({ name }) => name.endsWith(path))
      .map(({ startTime, duration }) => startTime + duration - sentMs);
  const [pushes, puts] = [answersMs('/notify'), answersMs('/put').filter((ms) => ms <= leftMs)];
  if (pushes.length === 0 || puts.length === 0) throw new Error('a request was not timed');
  return Math.max(...pushes, ...puts);
}

/** What a member's browser writes when it subscribes (PUSH-2). An engine for each would verify the whole pool. */
async function subscriptionRecords(
  { crypto }: Platform,
  { state, seal: encryptionKey }: { state: PoolState; seal: Bytes },
  { ref, device }: TestPerson,
  { endpoint, key, auth }: TestSubscription,
) {
  const pool = state.ref[1];
  const log = { pool, device: device.id, incarnation: new Uint8Array(randomBytes(16)), flags: 0 };
  const time = { ms: Date.now(), poolSeq: state.seq, poolHead: state.head };
  const encrypted = (id: Bytes, ...[part, value]: Parameters<typeof encodePushPart>) =>
    crypto.encrypt(encryptionKey, encodePushPart(part, value), pushEncryptionInfo(part, pool, id));
  const body = encodeCbor({
    v: 1,
    service: sha256Bytes(encryptionKey).slice(0, 8),
    version: 0,
    rules: await encrypted(ref[1], 'rules', { ignored: [] }),
    target: { address: await encrypted(device.id, 'address', { endpoint, zone }), key, auth },
  });
  const salt = new Uint8Array(SALT_BYTES);
  const header = encodeRecordHeader({
    ...log,
    ...time,
    counter: 0,
    kind: 'push',
    seq: 0,
    previous: NO_RECORD,
    content: recordContent(salt, body),
  });
  return [{ record: joinRecord(header, device.sign(recordSignInput(header))), salt, body }];
}

// For this part alone.
if (import.meta.main) process.stdout.write(`${JSON.stringify(await handOverTimes())}\n`);
