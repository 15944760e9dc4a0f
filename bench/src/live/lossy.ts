// What a page plays of a broadcast that is too large for its path: from an agent over the link of `wan`, and over two such
// links with a listening agent between them.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import {
  forwardPort,
  joinBySlowLink,
  NetworkNamespaces,
  Person,
  RunningCluster,
} from '@rockpool/e2e';
import type { Sample } from '../harness/bench.ts';
import { startAgent } from '../transfer/agent-member.ts';
import { FILM_TRACKS } from '../transfer/film.ts';
import { openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { WAN_LINK } from '../wan/wan-bench.ts';
import { encodeClip } from './encode-clip.ts';

/** Times are those of `performance.now` in the page. */
interface Seen {
  sounds: { fromMs: number; durationMs: number }[];
  picturesMs: number[];
}

export async function measureLossy(seconds: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ nodes: 1, mailbox: false }), (it) =>
    it.discard(),
  );
  const spaces = running.adopt(await NetworkNamespaces.open('lossy'), (it) => it.remove());
  await joinInLine(spaces);
  for (const side of SIDES) {
    const proxy = await forwardPort(spaces.enter(side), Number(new URL(cluster.origin).port));
    running.defer(() => void proxy.close());
  }
  // Between themselves agents would use TCP, which carries the whole film on this link.
  const start = async (link: string, side: string) =>
    running.adopt(await startAgent(link, { enter: spaces.enter(side), isDirectOff: true }), (it) =>
      it.stop(),
    );
  const near = await start(await cluster.firstAdminLink(), 'near');
  const far = await start(await near.createPool(), 'far');
  const browser = running.adopt(await openMeasuredBrowser(spaces.enter('page')), (it) =>
    it.close(),
  );
  const person = await Person.in(browser.context, 'bench');
  await person.joinAsNewcomer(await near.invite());
  const clip = join(cluster.dataDirectory, 'clip.json');
  await writeFile(clip, JSON.stringify(await person.page.evaluate(encodeClip, FILM_TRACKS)));
  const watch = await watcher(person, seconds);

  await near.broadcastFilm(clip);
  const direct = await watch();
  await near.endFilm();
  await person.page.getByText('The broadcast has ended.').waitFor();
  await far.broadcastFilm(clip);
  await near.listen();
  const forwarded = await watch();
  if ((await near.copies()) !== 1) throw new Error('the agent in the middle does not forward');

  const worse = {
    soundPlayed: Math.min(direct.soundPlayed, forwarded.soundPlayed),
    longestSilenceMs: Math.max(direct.longestSilenceMs, forwarded.longestSilenceMs),
    longestStillMs: Math.max(direct.longestStillMs, forwarded.longestStillMs),
  };
  const groups = { lossy: worse, 'lossy.direct': direct, 'lossy.forwarded': forwarded };
  return Object.fromEntries(
    Object.entries(groups).flatMap(([group, figures]) =>
      Object.entries(figures).map(([name, value]) => [`${group}.${name}`, value]),
    ),
  );
}

const SIDES = ['far', 'near', 'page'] as const;

/** `near` routes nothing, so the other two have no direct path. */
async function joinInLine(spaces: NetworkNamespaces): Promise<void> {
  for (const side of SIDES) await spaces.add(side);
  for (const [net, side] of ['far', 'page'].entries()) {
    const ends = [
      ['near', side],
      [side, 'near'],
    ] as const;
    await joinBySlowLink(spaces, ...ends, WAN_LINK);
    for (const [host, [space, name]] of ends.entries()) {
      await spaces.ip(space, 'address', 'add', `10.77.${net}.${host + 1}/24`, 'dev', name);
      await spaces.ip(space, 'link', 'set', name, 'up');
    }
    // Chromium uses only the interface of the default route.
    await spaces.ip(side, 'route', 'add', 'default', 'dev', 'near');
  }
}

/** The returned function watches the pool's broadcast. Its figures count from the first sound that the page plays. */
async function watcher(person: Person, seconds: number) {
  const seen = await person.page.evaluateHandle(recordPlaying);
  return async () => {
    await seen.evaluate((it) => void Object.assign(it, { sounds: [], picturesMs: [] }));
    await person.press('Watch');
    await person.page.waitForFunction((it) => it.sounds.length > 0, seen, { polling: 200 });
    // The first sound is still in the buffer.
    await setTimeout((seconds + 3) * 1000);
    return figuresOf(await seen.jsonValue(), seconds * 1000);
  };
}

/** Runs in the page. */
function recordPlaying(): Seen {
  const seen: Seen = { sounds: [], picturesMs: [] };
  const { start } = AudioBufferSourceNode.prototype;
  AudioBufferSourceNode.prototype.start = function (atS = 0) {
    const fromMs = performance.now() + Math.max(0, atS - this.context.currentTime) * 1000;
    seen.sounds.push({ fromMs, durationMs: (this.buffer?.duration ?? 0) * 1000 });
    start.call(this, atS);
  };
  const { prototype } = CanvasRenderingContext2D;
  prototype.drawImage = new Proxy(prototype.drawImage, {
    apply(draw, context, given) {
      if (given[0] instanceof VideoFrame) seen.picturesMs.push(performance.now());
      Reflect.apply(draw, context, given);
    },
  });
  return seen;
}

function figuresOf(seen: Seen, durationMs: number) {
  const startMs = seen.sounds[0]?.fromMs ?? 0;
  const endMs = startMs + durationMs;
  const sounds = seen.sounds.filter(({ fromMs }) => fromMs < endMs);
  const pictures = seen.picturesMs.filter((ms) => ms >= startMs && ms < endMs);
  const ends = [startMs, ...sounds.map((it) => it.fromMs + it.durationMs)];
  const starts = [...sounds.map(({ fromMs }) => fromMs), endMs];
  const stills = [...pictures, endMs].map((ms, at) => ms - (pictures[at - 1] ?? startMs));
  return {
    soundPlayed: Math.min(1, sounds.reduce((sum, it) => sum + it.durationMs, 0) / durationMs),
    longestSilenceMs: Math.max(0, ...starts.map((ms, at) => ms - (ends[at] ?? ms))),
    longestStillMs: Math.max(...stills),
    picturesPerSecond: (1000 * pictures.length) / durationMs,
  };
}
