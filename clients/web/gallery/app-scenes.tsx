// Scenes for sharing, installing, updates and tabs. They depend on browser APIs, which this file fakes.

import type { ClientView } from '@rockpool/client-core';
import { hashOf, type Place } from '../src/platform/place/place.ts';
import { Page } from '../src/start/page.tsx';

export const APP_PAGES = {
  'other-tab': () => <Page state={{ kind: 'elsewhere', takeOver: () => {} }} />,
  outdated: () => <Page state={{ kind: 'outdated' }} />,
};

const PLACES: Readonly<Record<string, Place>> = {
  share: { dialog: 'share' },
  'install-iphone': { dialog: 'install' },
  'missing-pool': { poolId: 'unknown' },
  update: {},
};

export function appScenes(home: ClientView): Record<string, ClientView> {
  return Object.fromEntries(Object.keys({ ...APP_PAGES, ...PLACES }).map((name) => [name, home]));
}

export function pretendApp(scene: string): void {
  const place = PLACES[scene];
  if (place !== undefined) location.hash = hashOf(place);
  if (scene === 'install-iphone') Object.defineProperty(navigator, 'vendor', { value: 'Apple' });
  // The gallery has no service worker. This one answers, and never gets ready to subscribe.
  const answers = {
    entry: /^(note-)?update$/.test(scene) ? '/assets/newer.js' : undefined,
    shared: { text: 'https://example.org/', files: [new File(['12:00'], 'tides2026.mp4')] },
  };
  const postMessage = ({ type }: { type: keyof typeof answers }, [port]: MessagePort[] = []) =>
    port?.postMessage(answers[type]);
  const value = Object.assign(new EventTarget(), {
    controller: { postMessage },
    ready: new Promise(() => {}),
    register: async () => undefined,
    getRegistration: async () => undefined,
  });
  Object.defineProperty(navigator, 'serviceWorker', { value });
}
