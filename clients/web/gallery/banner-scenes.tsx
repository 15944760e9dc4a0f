// A scene `note-TOPIC` for each note of the page. A topic without one fails the check of types, and e2e/test/banners.test.ts
// looks at each.

import {
  type ClientView,
  DEFAULT_RULES,
  type Me,
  type PoolView,
  type ServerView,
} from '@rockpool/client-core';
import { QuestionBars } from '../src/features/shared-folders/in-window.tsx';
import { lastSaved } from '../src/features/window/agent-work.ts';
import { SavedBar } from '../src/features/window/saved-banner.tsx';
import { keepInstallOffer } from '../src/platform/adapters/install-offer.ts';
import { StorageWarnings } from '../src/platform/adapters/storage-warnings.ts';
import { pageFlag } from '../src/platform/page-flag.ts';
import { hashOf } from '../src/platform/place/place.ts';
import type { AppServices } from '../src/platform/services.ts';
import { BANNER_PANES, type BannerTopic } from '../src/shell/banners/ranked-banners.ts';
import { ada, leo } from './example-members.ts';
import { DAY_MS, me, NOW_MS } from './own-devices.ts';

type Scenes = Readonly<Record<string, ClientView>>;

/** Only an agent's window has these. */
export const BANNER_PAGES = Object.fromEntries(
  Object.entries({ saved: SavedBar, folderQuestion: QuestionBars }).map(([topic, Bar]) => [
    `note-${topic}`,
    () => (
      <main>
        <h1>Rockpool</h1>
        <Bar />
      </main>
    ),
  ]),
);

const FOLDER = {
  id: 'f1',
  name: 'Minutes',
  isOnline: false,
  mayWrite: true,
  waiting: 0,
  revision: '',
};
const RESTORE = {
  isOn: false,
  state: 'saved',
  passkeys: 1,
  openingPasskeys: 0,
  paperKeyOpens: false,
} as const;
/** This device is a new phone, and the computers are silent. */
const WITH_LOST_DEVICES = me.devices.map((it) => {
  if (it.isThis) return { ...it, kind: 'phone', addedMs: NOW_MS } as const;
  const longAgo = { addedMs: NOW_MS - 400 * DAY_MS, lastSeenMs: NOW_MS - 120 * DAY_MS };
  return it.kind === 'desktop' ? { ...it, ...longAgo } : it;
});

/** Nothing is on its way in these, which a phone would say first. */
function calmScenes(others: Scenes) {
  return (
    name: string,
    changes: { pool?: Partial<PoolView>; me?: Partial<Me>; server?: Partial<ServerView> } = {},
  ) => {
    const view = others[name];
    if (view?.me === undefined) throw new Error(`there is no scene ${name} with an account`);
    const calm = (pool: PoolView) => ({
      ...pool,
      entries: pool.entries.filter((it) => it.kind !== 'file' && !it.mine),
      files: [],
      ...changes.pool,
    });
    const server = { ...view.server, ...changes.server };
    return {
      ...view,
      server,
      me: { ...view.me, ...changes.me },
      pools: view.pools.slice(0, 1).map(calm),
    };
  };
}

function changedMembers(members: PoolView['members']) {
  const namesakes = members.map((it) =>
    it.isMe || it.userId === ada.userId
      ? { ...it, name: 'Peter', distinctName: `Peter ${it.userId.toUpperCase()}` }
      : it,
  );
  const withDeleted = members.map((it) =>
    it.userId === leo.userId
      ? { ...it, isDeleted: true as const, isRemovable: true, online: false, devices: [] }
      : it,
  );
  return { namesakes, withDeleted };
}

export function bannerScenes(others: Scenes): Scenes {
  const like = calmScenes(others);
  const plain = like('conversation');
  const unsent = others['mailbox-offer']?.pools[0]?.entries ?? [];
  const onlyHere = like('mailbox', {
    pool: { entries: unsent, mailbox: { isOn: true, uploaded: {}, files: {} } },
  });
  const files = others['conversation']?.pools[0]?.files ?? [];
  const filesMove = like('conversation', { pool: { files } });
  const { namesakes, withDeleted } = changedMembers(plain.pools[0]?.members ?? []);
  const scenes = {
    notice: like('device-added'),
    refused: like('shut-out'),
    paperKeyUsed: like('paper-key-used'),
    alarm: like('alarm'),
    leftOpen: like('left-open'),
    copied: like('conversation', {
      me: {
        copyWarning:
          'A copy of this device is running with the same keys, so only one of the two gets messages and files. Stop one of them for good. To use both, stop one, move its data directory away, and add it to your account anew. Do not sign one out: that signs out both.',
        wording: { copyWarning: [{ id: 'copyRuns' }] },
      },
    }),
    chatOpened: like('chat-opened'),
    unconfirmed: like('removal'),
    deviceFull: plain,
    folderQuestion: plain,
    filesMove,
    filesMoveInList: filesMove,
    deliveryTrouble: like('mailbox-full'),
    deliveryOffer: like('mailbox-offer', { pool: { entries: unsent } }),
    onlyHere,
    onlyHereInList: onlyHere,
    storageFull: like('conversation', { me: { storageExcessBytes: 1e9 } }),
    folderChanges: like('conversation', {
      pool: { onDemandFolders: [{ ...FOLDER, waiting: 1, waitsIn: 'here' }] },
    }),
    servers: like('moved'),
    borrowed: like('borrowed'),
    update: plain,
    saved: plain,
    newDevice: like('new-device-locked'),
    reported: like('reaching'),
    staleLink: like('stale-link'),
    deletedMember: like('conversation', { pool: { members: withDeleted } }),
    secondOwner: like('lone-owner'),
    added: like('conversation', { pool: { addedBy: leo } }),
    timeLimit: like('conversation', {
      pool: { role: 'member', rules: { ...DEFAULT_RULES, keptDays: 1 } },
    }),
    notifications: plain,
    forgetful: plain,
    newFolder: like('conversation', {
      pool: { onDemandFolders: [{ ...FOLDER, waitsIn: 'mailbox' }] },
    }),
    waitsForKey: like('mailbox-key'),
    backup: like('backup-full'),
    historyMissing: like('newcomer', { pool: { entries: unsent.slice(0, 1) } }),
    entriesMissing: like('conversation', { pool: { missing: 120 } }),
    namesake: like('conversation', { pool: { members: namesakes.toReversed() } }),
    unheard: like('marked'),
    restoreOffer: like('conversation', { me: { restore: RESTORE } }),
    lostDevice: like('conversation', { me: { devices: WITH_LOST_DEVICES } }),
    notificationsInList: plain,
    install: plain,
    introduction: plain,
    secondWay: like('conversation', { me: { passkeys: me.passkeys.slice(0, 1) } }),
  } satisfies Record<BannerTopic, ClientView>;
  return Object.fromEntries(Object.entries(scenes).map(([topic, view]) => [`note-${topic}`, view]));
}

/** Some notes depend on the browser, and not on the view. Returns the services that they need. */
export function pretendBanner(
  scene: string,
  written: (text: string) => string,
): Partial<AppServices> {
  const topic = (Object.keys(BANNER_PANES) as BannerTopic[]).find((it) => scene === `note-${it}`);
  // A reload shows what the page has remembered.
  const isFresh = !performance
    .getEntriesByType('navigation')
    .some((it) => 'type' in it && it.type === 'reload');
  if (isFresh)
    pageFlag('rockpool-introduction-seen').set(topic !== 'introduction' && scene !== 'no-pools');
  if (topic === undefined) return {};
  if (BANNER_PANES[topic] === 'list') location.hash = hashOf({ pane: 'pools' });
  if (topic === 'install') {
    if (isFresh) localStorage.removeItem('rockpool.notifications.install');
    keepInstallOffer();
    dispatchEvent(new Event('beforeinstallprompt'));
  }
  if (topic === 'deviceFull' || topic === 'forgetful') {
    const storageWarnings = new StorageWarnings(sessionStorage);
    storageWarnings.show(topic === 'deviceFull' ? 'full' : topic);
    return { storageWarnings };
  }
  if (topic === 'saved')
    lastSaved.set({ id: 's1', name: 'tides.pdf', path: written(`/home/${me.userId}/tides.pdf`) });
  return scene in BANNER_PAGES ? { askAgent: agentWithFolder(written('Minutes')) as never } : {};
}

/** Like an agent, it answers a second time only when something has changed. */
function agentWithFolder(name: string) {
  const folders = [{ id: 'f1', name, here: { question: 'emptied' } }];
  return (_request: string, known: { readonly digest?: string }) =>
    new Promise((answer) => known.digest ?? answer({ ok: true, value: { folders, digest: '1' } }));
}
