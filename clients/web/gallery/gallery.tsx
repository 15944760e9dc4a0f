// Shows every screen with invented data and without an engine: /gallery/?scene=NAME on the development
// server. An event `scene` with a name replaces the first scene without a reload, as if new data had arrived. The
// `screens` journey of e2e takes screenshots of every scene in both themes and on a narrow screen, and checks
// its accessibility. `&language=de` chooses a language, also a pseudo-language. Not part of the build.

import { translations } from 'virtual:translations';
import { translations as pseudoTranslations } from 'virtual:translations/pseudo';
import type { Rockpool } from '@rockpool/client-core';
import type { ComponentType } from 'react';
import { createRoot } from 'react-dom/client';
import { PhoneWelcome } from '../src/features/account/welcome/phone-welcome.tsx';
import { OPEN_POOL } from '../src/platform/first-screen.ts';
import { loadLanguage } from '../src/platform/language/load-language.ts';
import { ServicesContext } from '../src/platform/services.ts';
import { App } from '../src/start/page.tsx';
import { accented } from './accented.ts';
import { APP_PAGES, pretendApp } from './app-scenes.tsx';
import { BANNER_PAGES, pretendBanner } from './banner-scenes.tsx';
import { Components } from './components.tsx';
import { connectionReports } from './connection-reports.ts';
import { LockedPage, lock, storage } from './fake-lock.tsx';
import { fakeRockpool } from './fake-rockpool.ts';
import { pretendNotifications } from './notification-scenes.ts';
import { me } from './own-devices.ts';
import { withPseudoData } from './pseudo-data.ts';
import { scenes } from './scenes.ts';
import '../src/ui/tokens.css';

const PAGES: Readonly<Record<string, ComponentType>> = {
  ...APP_PAGES,
  ...BANNER_PAGES,
  components: Components,
  locked: LockedPage,
  'phone-welcome': PhoneWelcome,
};

const search = new URLSearchParams(location.search);
const name = search.get('scene') ?? '';
/** The report of the connection check. */
const report = search.get('report') ?? '';
const scene = scenes[name];
let nextScene: typeof scene;
addEventListener('scene', (event) => {
  // In place of a name, the event may have changes to the person's account.
  const { detail } = event as CustomEvent<string | Partial<typeof me>>;
  if (typeof detail === 'string') nextScene = scenes[detail];
  else if (scene?.me) nextScene = { ...scene, me: { ...scene.me, ...detail } };
});
const Page = PAGES[name] ?? App;
const root = document.getElementById('root');
if (root === null) throw new Error('the page has no root element');
localStorage.setItem(OPEN_POOL, name.startsWith('my-devices') ? me.userId : '');
pretendNotifications(name);
pretendApp(name);

const language = search.get('language') ?? undefined;
const isPseudo = language !== undefined && language in pseudoTranslations;
const inLanguage = isPseudo ? withPseudoData : (rockpool: Rockpool) => rockpool;
const forBanner = pretendBanner(name, isPseudo ? accented : (text) => text);

const content = () =>
  scene === undefined ? (
    <main>
      <h1>Screens</h1>
      <ul>
        {Object.keys(scenes).map((each) => (
          <li key={each}>
            <a href={`?scene=${each}`}>{each}</a>
          </li>
        ))}
      </ul>
    </main>
  ) : (
    <ServicesContext
      value={{
        rockpool: inLanguage(fakeRockpool(() => nextScene ?? scene, connectionReports[report])),
        blobs: { asFile: async () => undefined, write: async () => {} },
        takeStorage: async () => storage,
        runsEngine: true,
        seenPools: () => [],
        lock: name.startsWith('browser-locked') ? lock : undefined,
        startAnew: async () => 'offline',
        isBorrowed: name === 'borrowed-welcome',
        isStartedAnew: false,
        isAccountClosed: name === 'account-closed',
        ...forBanner,
      }}
    >
      <Page />
    </ServicesContext>
  );

// No top-level await: a language's file may import this one, and each would wait for the other.
void loadLanguage(language, { ...translations, ...pseudoTranslations }).then(() =>
  createRoot(root).render(content()),
);
