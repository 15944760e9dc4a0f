// [NEAR-6] Implements both sides of handing a text or a file link to a page without an account.

import { encodeCbor, equalBytes, type ServerFrame, utf8 } from '@rockpool/protocol';
import { HANDED_TEXT_BYTES_MAX } from '@rockpool/protocol/limits';
import {
  decodeHandedContent,
  type HandedContent,
  handedHash,
  handOverCheck,
  handOverCommit,
} from '@rockpool/protocol/live';
import type { Platform } from '../../base/ports.ts';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';
import type { Handed, HandOver, HandOverEvents, handOver } from './api.ts';
import { failed } from './api.ts';
import { Meeting, MeetingEnded } from './meeting.ts';

const KEY_PAIR_NAME = 'nearby';
const INFO = utf8('rockpool/handover/v1');

export function start(engine: FeatureContext): DevicePluginOf<typeof handOver> {
  return { actions: { handOver: (handed, events) => startHandOver(engine, handed, events) } };
}

async function startHandOver(
  { platform, session, pairing }: FeatureContext,
  { kind, value }: Handed,
  events: HandOverEvents,
): Promise<ActionResult<HandOver>> {
  const content: HandedContent = { salt: platform.random.bytes(32), kind, value: utf8(value) };
  const { length } = content.value;
  if (length === 0 || length > HANDED_TEXT_BYTES_MAX) return failed('NEARBY_TEXT_SIZE');
  const connection = await session.connection('auth');
  if (connection === undefined) return failed('OFFLINE');
  const meeting = new Meeting(platform.clock);
  const release = pairing.divert((frame) => meeting.onFrame(frame));
  if (release === undefined) return failed('NEARBY_RUNNING');
  const opened = await connection.request({ type: 'handOver' });
  if (opened === 'closed' || !opened.ok || opened.value.type !== 'rendezvous') {
    release();
    return failed(opened !== 'closed' && !opened.ok ? opened.code : 'OFFLINE');
  }
  meeting.bindTo(connection);
  const done = outcomeOf(meeting, async () => {
    const contentHash = handedHash(content);
    await meeting.receive('met');
    await meeting.send({ step: 'commit', commit: handOverCommit(contentHash) });
    const { key } = await meeting.receive('key');
    await meeting.send({ step: 'reveal', contentHash });
    await meeting.confirm(() => events.confirm(handOverCheck(contentHash, key)));
    await meeting.receive('yes');
    await meeting.send({
      step: 'sealed',
      sealed: await platform.crypto.encrypt(key, encodeCbor(content), INFO),
    });
    await meeting.receive('done');
    return undefined;
  }).finally(release);
  const cancel = () => meeting.end('NEARBY_SAID_NO');
  return succeeded({ code: opened.value.code, done: () => done, cancel });
}

/** Runs the receiving side, on a page without an account. `keys` should not store its keys permanently. */
export async function takeOver(
  { clock, sockets, keys }: Pick<Platform, 'clock' | 'sockets' | 'keys'>,
  code: string,
  events: HandOverEvents,
): Promise<ActionResult<Handed>> {
  const meeting = new Meeting(clock);
  const onPush = (frame: ServerFrame) => meeting.onFrame(frame);
  const connection = await openNodeConnection({ clock, sockets }, { onPush });
  if (connection === undefined) return failed('OFFLINE');
  meeting.bindTo(connection);
  return outcomeOf(meeting, async () => {
    const met = await connection.request({ type: 'takeOver', code });
    if (met === 'closed') throw new MeetingEnded('OFFLINE');
    if (!met.ok)
      throw new MeetingEnded(met.code === 'LINK_UNKNOWN' ? 'NEARBY_CODE_UNKNOWN' : met.code);
    const { commit } = await meeting.receive('commit');
    const { ecdh: key } = await keys.create(KEY_PAIR_NAME);
    await meeting.send({ step: 'key', key });
    const { contentHash } = await meeting.receive('reveal');
    if (!equalBytes(commit, handOverCommit(contentHash))) throw new MeetingEnded('NEARBY_LEFT');
    await meeting.confirm(() => events.confirm(handOverCheck(contentHash, key)));
    await meeting.send({ step: 'yes' });
    const plain = await keys.open(KEY_PAIR_NAME, (await meeting.receive('sealed')).sealed, INFO);
    const content = plain && decodeHandedContent(plain);
    if (content?.ok === false && content.isNewer) throw new MeetingEnded('UPDATE_NEEDED');
    // Anybody can encrypt to this page's public key. Only the hash proves that this is the content for which the two
    // people compared the check number.
    if (!content?.ok || !equalBytes(handedHash(content.value), contentHash))
      throw new MeetingEnded('NEARBY_LEFT');
    await meeting.send({ step: 'done' });
    return { kind: content.value.kind, value: new TextDecoder().decode(content.value.value) };
  }).finally(() => connection.close());
}

async function outcomeOf<T>(meeting: Meeting, run: () => Promise<T>): Promise<ActionResult<T>> {
  try {
    return succeeded(await run());
  } catch (error) {
    // Other errors are possible too: encrypting throws if the other side has sent an invalid public key.
    return failed(error instanceof MeetingEnded ? error.code : 'NEARBY_LEFT');
  } finally {
    await meeting.leave();
  }
}
