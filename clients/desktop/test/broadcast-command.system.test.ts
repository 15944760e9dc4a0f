// `rockpool broadcast` and the commands of docs/using/broadcasting-films.md, with ffmpeg, a real node and a real agent.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MediaChunk } from '@rockpool/client-core';
import { freeTcpPort } from '@rockpool/server';
import { requirePrograms, until } from '@rockpool/system/testing';
import {
  EncodedPacket,
  EncodedVideoPacketSource,
  FilePathTarget,
  Mp4OutputFormat,
  Output,
} from 'mediabunny';
import t, { type Test } from 'tap';
import { openMedia } from '../src/features/broadcasts/media-input.ts';
import { COMMAND, TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

requirePrograms({ bash: 'bash', ffmpeg: 'ffmpeg' });

const PAGE = join(import.meta.dirname, '../../../docs/using/broadcasting-films.md');
const PICTURE = '-f lavfi -i testsrc=size=160x90:rate=10:duration=2';
const SOUND = '-f lavfi -i sine=sample_rate=48000:duration=2';
const H264 = '-c:v libx264 -preset veryfast -pix_fmt yuv420p -bf 2 -g 10';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.createPool('Family');
const agent = await linkAgent(join(dir, 'agent'), ada);
await until(async () => (await agent.run(['pools'])).out.includes('Family'));

t.teardown(async () => {
  await agent.end('SIGTERM');
  await stopForGood([ada]);
  await node.stop();
});

function ffmpeg(args: string, name: string): string {
  execFileSync('ffmpeg', ['-loglevel', 'error', '-y', ...args.split(' '), name], { cwd: dir });
  return join(dir, name);
}

/** Runs a line in a shell in which `rockpool` is this command. */
function shell(t: Test, line: string) {
  const env = { ...process.env, ROCKPOOL_AGENT_DATA: agent.data };
  const script = `rockpool() { exec "${process.execPath}" "${COMMAND}" "$@"; }\n${line}`;
  const child = spawn('bash', ['-c', script], { cwd: dir, env, detached: true, stdio: 'ignore' });
  const interrupt = () => process.kill(-(child.pid as number), 'SIGINT');
  t.teardown(() => child.exitCode === null && child.signalCode === null && interrupt());
  return { interrupt, exitCode: once(child, 'exit').then(([code]) => code) };
}

function recipe(name: string): string {
  const blocks = readFileSync(PAGE, 'utf8').split(/^ *```\w*\n/m);
  return blocks.find((block) => block.trimStart().startsWith(`# ${name}\n`)) ?? 'false';
}

/** Ada listens to the next broadcast. `playing` resolves when she has both sound and two pictures. */
async function adaListens() {
  const current = () => ada.rockpool.view().pools[0]?.broadcasts?.[0];
  await ada.until('a broadcast runs', () => current() !== undefined);
  const [broadcast, chunks, playing] = [
    current(),
    [] as MediaChunk[],
    Promise.withResolvers<void>(),
  ];
  const of = (track: string) => chunks.filter((it) => it.track === track);
  await ada.rockpool.listen(ada.poolId, broadcast?.id ?? '', {
    onChunks(some) {
      chunks.push(...some);
      if (of('audio').length > 0 && of('video').length > 1) playing.resolve();
    },
    onStatus() {},
  });
  const over = () => ada.until('it is over', () => current() === undefined);
  return { broadcast, of, playing: playing.promise, over };
}

async function contentOf(from: Parameters<typeof openMedia>[0]) {
  const media = await openMedia(from, new AbortController().signal);
  const counts = await Promise.all(
    media.chunks.map(async (it) => (await Array.fromAsync(it)).length),
  );
  media.close();
  const { audio, video } = media.tracks;
  return {
    codecs: [audio?.codec, video?.codec.slice(0, 4)],
    sound: counts[0] ?? 0,
    pictures: counts[1],
  };
}

async function* streamOf(path: string): AsyncGenerator<Uint8Array> {
  const bytes = readFileSync(path);
  for (let at = 0; at < bytes.length; at += 1_000) yield bytes.subarray(at, at + 1_000);
}

/** Written by Mediabunny, because each version of ffmpeg has another option for the angle. */
async function uprightFilm(): Promise<string> {
  const path = join(dir, 'upright.mp4');
  const output = new Output({ format: new Mp4OutputFormat(), target: new FilePathTarget(path) });
  const source = new EncodedVideoPacketSource('vp8');
  output.addVideoTrack(source, { rotation: 90 });
  await output.start();
  const decoderConfig = { codec: 'vp8', codedWidth: 160, codedHeight: 90 };
  await source.add(new EncodedPacket(new Uint8Array(10), 'key', 0, 1), { decoderConfig });
  await output.finalize();
  return path;
}

t.test('every container is read whole, as a file and as a stream', async (t) => {
  for (const [name, codecs, expected] of [
    ['a.mp4', `${PICTURE} ${H264} -c:a aac`, ['mp4a.40.2', 'avc1']],
    ['a.ts', `${PICTURE} ${H264} -c:a aac`, ['mp4a.40.2', 'avc1']],
    ['a.mkv', `${PICTURE} ${H264} -c:a libopus`, ['opus', 'avc1']],
    ['a.webm', `${PICTURE} -c:v libvpx -c:a libopus`, ['opus', 'vp8']],
    ['a.ogg', '-c:a libopus', ['opus', undefined]],
    ['a.mp3', '-c:a libmp3lame', ['mp3', undefined]],
    ['a.flac', '-c:a flac -frame_size 1024', ['flac', undefined]],
  ] as const) {
    const path = ffmpeg(`${SOUND} ${codecs}`, name);
    const content = await contentOf(path);
    t.same([content.codecs, content.pictures], [expected, expected[1] && 20], name);
    t.ok(content.sound >= 83, `${content.sound} chunks of sound`);
    t.same(await contentOf(streamOf(path)), content);
  }
});

t.test(
  'what cannot be played is refused with a way out, and a second sound track is used',
  async (t) => {
    const surround = ffmpeg(`${SOUND} ${PICTURE} ${H264} -c:a ac3`, 'film.mkv');
    writeFileSync(join(dir, 'notes.txt'), 'no film\n');
    const errorsOf = async (file: string) => {
      const { code, errors } = await agent.run(['broadcast', file, '--to', 'family'], {
        input: '',
      });
      return `${code} ${errors}`;
    };
    t.match(await errorsOf(surround), /^1 .*Its sound is ac3\..*ffmpeg.*BROADCAST_CODEC/);
    t.match(await errorsOf(join(dir, 'notes.txt')), /^1 .*format is unknown.*BROADCAST_UNREADABLE/);
    t.match(await errorsOf(join(dir, 'none.mp4')), /^1 .*none.mp4 does not exist/);
    t.match(await errorsOf('-'), /^1 .*BROADCAST_UNREADABLE/);
    await t.rejects(contentOf(await uprightFilm()), { code: 'BROADCAST_CODEC', message: /turned/ });
    const both = ffmpeg('-i film.mkv -map 0:a -map 0:a -c:a:0 copy -c:a:1 aac', 'both.mkv');
    t.same((await contentOf(both)).codecs, ['mp4a.40.2', undefined]);
  },
);

t.test('a film whose pixels are not square is announced in its true shape', async (t) => {
  for (const name of ['disc.mp4', 'disc.mkv', 'disc.ts']) {
    const path = ffmpeg(`${PICTURE} -s 120x90 -aspect 16:9 ${H264}`, name);
    const media = await openMedia(path, new AbortController().signal);
    media.close();
    t.has(media.tracks.video, { width: 160, height: 90 }, name);
  }
});

t.test('a file is played to its end, under its name', async (t) => {
  const { code, out } = await agent.run(['broadcast', join(dir, 'a.mp4'), '--to', 'fam', '--json']);
  const events = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  t.equal(code, 0);
  t.match(events[0], { event: 'broadcasting', title: 'a', hasSound: true, hasPicture: true });
  t.same(events.at(-1), { event: 'ended' });
  await ada.until('it is over', ({ pools }) => pools[0]?.broadcasts === undefined);
});

t.test('the recipe converts a film, and Ctrl-C ends it', async (t) => {
  ffmpeg('-stream_loop 60 -i film.mkv -c copy', 'long.mkv');
  const running = shell(t, recipe('convert').replace('film.mkv', 'long.mkv'));
  const { broadcast, of, playing, over } = await adaListens();
  t.has(broadcast, {
    title: 'Film night',
    isFilm: true,
    audio: { codec: 'opus' },
    video: { height: 90 },
  });
  await playing;
  t.ok(of('video')[0]?.isKey);
  running.interrupt();
  await Promise.all([running.exitCode, over()]);
});

t.test('the recipe for OBS passes on what comes by RTMP, and ends with it', async (t) => {
  const address = `127.0.0.1:${await freeTcpPort()}`;
  const running = shell(t, recipe('obs').replace('127.0.0.1:1935', address));
  const send = `exec ffmpeg -re -stream_loop -1 -i a.mp4 -t 120 -c copy -f flv rtmp://${address}/live`;
  const listening = adaListens();
  let obs = shell(t, send);
  // The first attempts may come before the recipe listens.
  await until('the broadcast takes the stream', async () => {
    if (typeof (await Promise.race([obs.exitCode, listening])) !== 'number') return true;
    obs = shell(t, send);
    return false;
  });
  const { broadcast, playing, over } = await listening;
  t.has(broadcast, { title: 'On air', audio: { codec: 'mp4a.40.2', sampleRate: 48_000 } });
  t.notOk(broadcast?.isFilm);
  t.ok(broadcast?.audio?.description && broadcast.video?.description);
  await playing;
  obs.interrupt();
  t.equal(await running.exitCode, 0);
  await over();
});
