// What iPhones need, over a fake share sheet and audio session.

import t from 'tap';
import { openShareSheet } from '../src/features/files/share-files.ts';
import { getUserMedia, overrideSilentSwitch } from '../src/platform/adapters/audio-session.ts';

t.test('the share sheet gets up to 200 MB, and a failed read is no closed sheet', async (t) => {
  const ofSize = (size: number) => [{ size: size - 1 }, { size: 1 }] as File[];
  const endsWith = (message: string) => {
    const share = () => Promise.reject(new DOMException(message, 'AbortError'));
    Object.assign(navigator, { share });
    return openShareSheet(ofSize(2));
  };
  Object.assign(navigator, { canShare: () => true, share: async () => {} });
  t.equal(await openShareSheet(ofSize(200_000_000)), 'shared');
  t.equal(await openShareSheet(ofSize(200_000_001)), 'failed');
  t.equal(await endsWith('Abort due to cancellation of share.'), 'closed');
  t.equal(await endsWith('Share canceled'), 'closed');
  t.equal(await endsWith('Abort due to error while reading files.'), 'failed');
});

t.test('a broadcast overrides the silent switch, but never takes the microphone', async (t) => {
  const [audioSession, microphone] = [{ type: 'auto' }, { readyState: 'live' }];
  const stream = { getAudioTracks: () => [microphone] };
  Object.assign(navigator, { audioSession, mediaDevices: { getUserMedia: async () => stream } });
  const end = overrideSilentSwitch();
  t.equal(audioSession.type, 'playback');
  await getUserMedia({ audio: true });
  t.equal(audioSession.type, 'auto');
  overrideSilentSwitch();
  t.equal(audioSession.type, 'auto');
  microphone.readyState = 'ended';
  overrideSilentSwitch();
  t.equal(audioSession.type, 'playback');
  end();
  t.equal(audioSession.type, 'auto');
});
