// Recording and playing voice messages, over a fake microphone and player.

import { mock } from 'node:test';
import type { FileEntry, Rockpool } from '@rockpool/client-core';
import t from 'tap';
import { languageTags, readCatalogs } from '../plugins/catalog-files.ts';
import { compileCatalog } from '../plugins/compile-catalog.ts';
import { RECORDING_MS_MAX, startRecording } from '../src/features/files/voice/recording.ts';
import { isPlayable, stopPlaying, trackOf } from '../src/features/files/voice/track.ts';
import { language, setLanguage } from '../src/platform/language/language.ts';
import type { Recording } from '../src/shell/composer/draft.ts';
import { isVoice } from '../src/shell/pictures/preview-kind.ts';

/** Returns the state of the microphone. */
function pretendBrowser(formats: readonly string[], refusal?: string) {
  const microphone = { isOn: false, stop: () => Object.assign(microphone, { isOn: false }) };
  const getUserMedia = async () => {
    if (refusal !== undefined) throw new DOMException('refused', refusal);
    microphone.isOn = true;
    return { getTracks: () => [microphone], getAudioTracks: () => [microphone] };
  };
  class MediaRecorder {
    static isTypeSupported = (type: string) => formats.includes(type);
    ondataavailable = (_event: { data: Blob }) => {};
    onstop = () => {};
    start(sliceMs?: number) {
      if (sliceMs) queueMicrotask(() => this.ondataavailable({ data: new Blob(['first ']) }));
    }
    stop() {
      this.ondataavailable({ data: new Blob(['sound']) });
      this.onstop();
    }
  }
  Object.assign(globalThis, { window: globalThis, MediaRecorder });
  Object.assign(navigator, { mediaDevices: { getUserMedia } });
  return microphone;
}

t.test(
  'a recording has the first format that the browser knows, and frees the microphone',
  async (t) => {
    const microphone = pretendBrowser(['audio/mp4', 'audio/webm']);
    const recording = (await startRecording(() => undefined)) as Recording;
    t.equal(microphone.isOn, true);
    recording.stop();
    const file = await recording.file;
    t.same([file.type, await file.text(), microphone.isOn], ['audio/webm', 'first sound', false]);
    t.match(file.name, /^[^:]+\.webm$/);
  },
);

t.test('a recording is stored while it runs', async (t) => {
  pretendBrowser(['audio/ogg']);
  const slices: Blob[] = [];
  const kept = { add: (slice: Blob) => slices.push(slice), address() {}, finish() {}, forget() {} };
  const recording = (await startRecording(() => kept)) as Recording;
  t.equal(await new Blob(slices).text(), 'first ');
  recording.stop();
});

t.test('the name of a recording tells a voice message in every language', async (t) => {
  const before = language();
  t.teardown(() => setLanguage(before));
  pretendBrowser(['audio/ogg']);
  for (const tag of languageTags()) {
    const voice = compileCatalog(readCatalogs(tag)['voice'] ?? {}, tag);
    setLanguage({ tag, locale: tag, catalogs: { voice } });
    const recording = (await startRecording(() => undefined)) as Recording;
    recording.stop();
    const { name } = await recording.file;
    t.ok(isVoice({ name, mediaType: 'audio/ogg' } as FileEntry), JSON.stringify(name));
  }
});

t.test('a recording ends by itself at its limit', async (t) => {
  const microphone = pretendBrowser(['audio/ogg']);
  mock.timers.enable({ apis: ['setTimeout'] });
  await startRecording(() => undefined);
  mock.timers.tick(RECORDING_MS_MAX - 1);
  const before = microphone.isOn;
  mock.timers.tick(1);
  mock.timers.reset();
  t.same([before, microphone.isOn], [true, false]);
});

t.test(
  'each reason for no recording has its own words, and leaves the microphone off',
  async (t) => {
    const messages = new Set<string>();
    for (const refusal of [undefined, 'NotAllowedError', 'NotFoundError', 'NotReadableError']) {
      const microphone = pretendBrowser(refusal ? ['audio/ogg'] : [], refusal);
      const started = await startRecording(() => undefined);
      if ('message' in started) messages.add(started.message);
      t.equal(microphone.isOn, false);
    }
    t.equal(messages.size, 4);
  },
);

const sound = (id: string, mediaType = 'audio/ogg', size = 10) =>
  ({ id, mediaType, size }) as FileEntry;

t.test('sound is played, but no playlist, which would name other addresses', async (t) => {
  const types = ['audio/ogg', 'audio/x-mpegURL', 'audio/x-scpls', 'video/mp4'];
  t.same(
    types.map((type) => isPlayable(sound('a', type))),
    [true, false, false, false],
  );
  t.same(
    [0, 100_000_001].map((size) => isPlayable(sound('a', 'audio/ogg', size))),
    [false, false],
  );
});

t.test('one message plays at a time, and a card that is drawn again finds its track', async (t) => {
  class Audio {
    src = '';
    pause() {}
    removeAttribute() {}
    load() {}
  }
  Object.assign(globalThis, { Audio });
  const engine = { readFile: () => new Promise(() => {}) } as unknown as Rockpool;
  const [first, second] = [
    trackOf(engine, 'pool', sound('a')),
    trackOf(engine, 'pool', sound('b')),
  ];
  first.play();
  t.equal(trackOf(engine, 'pool', sound('a')), first);
  second.play();
  t.same([first.state().isPlaying, second.state().isPlaying], [false, true]);
  stopPlaying();
  t.equal(second.state().isPlaying, false);
});
