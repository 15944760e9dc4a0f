// The ring tones and chimes of calls. The tones are synthesised, so that nothing has to be fetched. They are looped by
// Web Audio, because browsers delay the timers of a background tab.

import { useEffect } from 'react';
import { logged } from '../../platform/log.ts';

type Note = readonly [startSeconds: number, seconds: number, hertz: number];

const TONES = {
  incoming: {
    loudness: 0.4,
    notes: [0, 0.9].flatMap((start) =>
      [659, 831, 988].map((hertz, at): Note => [start + 0.18 * at, 0.5, hertz]),
    ),
  },
  /** This quieter tone is for somebody who is already in another call. */
  waiting: { loudness: 0.1, notes: [[0, 0.25, 659]] },
  outgoing: { loudness: 0.15, notes: [[0, 1.2, 425]] },
  /** This tone is played once, and not looped. */
  joined: {
    loudness: 0.25,
    notes: [
      [0, 0.2, 523],
      [0.12, 0.4, 784],
    ],
  },
} satisfies Record<string, { loudness: number; notes: Note[] }>;

const LOOP_SECONDS = 3.5;
/** Each note fades in, because an abrupt start would click. */
const FADE_IN_SECONDS = 0.01;

/**
 * A browser keeps a page silent until the person has interacted with it, so the tone starts with the first touch or key
 * press at the latest.
 */
export function useTone(name: keyof typeof TONES | undefined): void {
  useEffect(() => {
    if (name === undefined) return;
    const context = new AudioContext();
    const source = new AudioBufferSourceNode(context, {
      buffer: bufferOf(context.sampleRate, TONES[name]),
      loop: name !== 'joined',
    });
    source.connect(context.destination);
    source.start();
    const gone = new AbortController();
    const resume = () => void context.resume().catch(logged('The ring tone did not start.'));
    for (const type of ['pointerup', 'keydown'])
      addEventListener(type, resume, { signal: gone.signal });
    gone.signal.onabort = () => void context.close().catch(logged('The ring tone did not end.'));
    source.onended = () => gone.abort();
    return () => gone.abort();
  }, [name]);
}

function bufferOf(sampleRate: number, tone: (typeof TONES)[keyof typeof TONES]): AudioBuffer {
  const buffer = new AudioBuffer({ length: LOOP_SECONDS * sampleRate, sampleRate });
  const samples = buffer.getChannelData(0);
  for (const [start, seconds, hertz] of tone.notes) {
    const first = Math.round(start * sampleRate);
    for (let at = 0; at < seconds * sampleRate; at++) {
      const time = at / sampleRate;
      const level = tone.loudness * Math.min(time / FADE_IN_SECONDS, 1 - time / seconds);
      samples[first + at] =
        (samples[first + at] ?? 0) + level * Math.sin(2 * Math.PI * hertz * time);
    }
  }
  return buffer;
}
