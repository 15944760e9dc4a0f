// `rockpool broadcast`: plays a file, or the stream on standard input, to a pool.

import { createReadStream } from 'node:fs';
import { access, constants, stat } from 'node:fs/promises';
import { parse } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { command, UsageError } from '@rockpool/cli';
import { countInWords } from '@rockpool/client-core';
import { AGENT_OPTIONS, EXIT_CODES, poolOf, withAgent } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { STANDARD_INPUT } from '../../platform/sending/file-to-send.ts';
import { reasonOf } from '../../platform/sending/named-files.ts';
import type { Broadcast, BroadcastStatus } from './api.ts';
import type { MediaInput } from './media-input.ts';
import { Pace } from './pace.ts';
import { startBroadcast } from './start-broadcast.ts';

const RELAYS = ['members', 'owners', 'nobody'] as const;
const TITLE_CHARACTERS_MAX = 100;
const KEY_GAP_MS_MAX = 4_000;

export const broadcastCommand = command({
  name: 'broadcast',
  summary: 'plays a film, music or a live stream to the members of a pool',
  forms: ['FILE --to [--title] [--live] [--relays]'],
  about:
    'Sends sound and picture as they are, at the pace at which they play, until they end or you press Ctrl-C.',
  terms: {
    FILE: 'MP4, Matroska, WebM, MPEG-TS, Ogg, MP3 or FLAC; - for standard input',
  },
  options: {
    to: { value: 'POOL', help: 'the pool whose members may listen (see rockpool pools)' },
    title: { value: 'TEXT', help: 'what the members see (default: the name of the file)' },
    live: { help: 'less delay, for talking with the listeners; needs a better network' },
    relays: {
      value: 'WHO',
      help: 'whose devices may pass it on: members (default), owners, or nobody, which allows three listeners',
    },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options, terminal, positionals } = context;
    const [file, ...more] = positionals;
    const { to } = options;
    const relays = RELAYS.find((it) => it === (options.relays ?? 'members'));
    if (file === undefined || more.length > 0)
      throw new UsageError('give one FILE, or - for standard input');
    if (to === undefined) throw new UsageError('--to POOL is missing');
    if (relays === undefined) throw new UsageError('--relays takes members, owners or nobody');
    const name = file === STANDARD_INPUT ? '' : parse(file).name;
    const title = options.title ?? [...name].slice(0, TITLE_CHARACTERS_MAX).join('');
    return withAgent(context, options, async ({ agent, signal }) => {
      const { id, name: poolName } = await poolOf(agent, to);
      // The media container library is imported only here, because it is large and `rockpool help` loads every command.
      const { openMedia } = await import('./media-input.ts');
      const media = await openMedia(
        file === STANDARD_INPUT ? terminal.input : await sourceOf(file),
        signal,
      );
      const tell = (json: object, text: string) => {
        if (options.json === true) terminal.out(jsonLine(json));
        else terminal.error(plainLine(text));
      };
      try {
        // These stubs suffice, because the command closes the connection and reports errors itself.
        const connections = { release() {}, errorFor: (error: unknown) => error };
        const settings = { ...media.tracks, title, relays, isFilm: options.live !== true };
        const broadcast = await startBroadcast(connections, agent, id, settings);
        const [hasSound, hasPicture] = ['audio' in media.tracks, 'video' in media.tracks];
        tell(
          { event: 'broadcasting', pool: { id, name: poolName }, title, hasSound, hasPicture },
          `Broadcasting to ${poolName}${hasSound ? '' : ', without sound'}. Press Ctrl-C to end it.`,
        );
        await play(media, broadcast, signal, reporter(broadcast, tell)).finally(broadcast.end);
        tell({ event: 'ended' }, 'The broadcast has ended.');
      } finally {
        media.close();
      }
    });
  },
});

/** Returns the path of a regular file. Returns a stream for anything else, because a named pipe can only be read as a stream. */
async function sourceOf(path: string): Promise<string | AsyncIterable<Uint8Array>> {
  const found = await access(path, constants.R_OK)
    .then(() => stat(path))
    .catch((error: unknown) => {
      throw new AgentError('BROADCAST_UNREADABLE', `${path} ${reasonOf(error)}.`);
    });
  if (found.isDirectory()) throw new AgentError('BROADCAST_UNREADABLE', `${path} is a folder.`);
  return found.isFile() ? path : createReadStream(path);
}

/** Each track is read independently, so that the sound continues while a video frame is read, and after the last video frame. */
async function play(
  media: MediaInput,
  broadcast: Broadcast,
  signal: AbortSignal,
  onChunk: (pace: Pace) => void,
): Promise<void> {
  const pace = new Pace(media.hasCuts);
  const playTrack = async (chunks: MediaInput['chunks'][number]) => {
    for await (const read of chunks) {
      const { waitMs, chunk } = pace.next(read, performance.now());
      if (waitMs > 0) await sleep(waitMs, undefined, { signal });
      if (chunk !== undefined) await broadcast.push(chunk);
      onChunk(pace);
    }
  };
  await Promise.all(media.chunks.map(playTrack));
}

const WARNINGS = {
  keyFrames:
    'Key frames are over 4 seconds apart, so new listeners and weak networks wait long for a picture.',
  tooLarge: 'Pictures of over 1 MiB are left out. Use a lower bit rate.',
  congested: 'The listeners do not get every picture. Use a lower bit rate.',
};

/** Returns a function that prints the number of listeners whenever it changes, and prints each warning once. */
function reporter(broadcast: Broadcast, tell: (json: object, text: string) => void) {
  const warned = new Set<string>();
  let shown: BroadcastStatus | undefined;
  const warn = (about: keyof typeof WARNINGS, isDue: boolean) => {
    if (!isDue || warned.has(about)) return;
    warned.add(about);
    tell({ event: 'warning', about, message: WARNINGS[about] }, WARNINGS[about]);
  };
  return ({ keyGapMs, tooLarge }: Pace) => {
    const status = broadcast.status();
    warn('keyFrames', keyGapMs > KEY_GAP_MS_MAX);
    warn('tooLarge', tooLarge > 0);
    warn('congested', status.isCongested);
    const { listeners } = status;
    if (status.isEnded || listeners === shown?.listeners) return;
    shown = status;
    const text = `${countInWords(listeners, 'listener', 'listeners')}.`;
    tell({ event: 'listeners', listeners }, text);
  };
}
