import type { ActionResult, ClientView, ConnectionReport, Rockpool } from '@rockpool/client-core';
import { CLIENT_ERRORS } from '@rockpool/client-core';
import { ACTION_NAMES } from '@rockpool/client-core/remote';
import { adminAnswer } from './admin-answers.ts';
import { fakeBoard } from './board-scenes.ts';
import { fileAnswers } from './file-scenes.ts';
import { DAY_MS, NOW_MS } from './own-devices.ts';
import { transfers } from './own-pool-scenes.ts';
import { fakeSearch } from './pool-scenes.ts';
import { fakeRelaying } from './reaching-scenes.ts';
import { showFirstUnread } from './unread.ts';

const refused = {
  ok: false,
  error: {
    code: 'CLUSTER_UNAVAILABLE',
    message: 'The servers cannot agree, so nothing can be changed.',
    remedy: 'Try again in a moment; conversations go on.',
  },
} as const satisfies ActionResult;

const unknownCode = {
  ok: false,
  error: {
    code: 'LINK_UNKNOWN',
    message: 'No device is showing this code.',
    remedy: 'Compare it with the new device; a code is valid for two minutes.',
  },
} as const satisfies ActionResult;

const changedFile = {
  ok: false,
  error: {
    code: 'FILE_CHANGED',
    message: 'The file was changed or deleted while it was read.',
    remedy: 'Wait until the file is written completely, then choose it again.',
  },
} as const satisfies ActionResult;

const noPasskey = {
  ok: false,
  error: { code: 'PASSKEY_CANCELLED', ...CLIENT_ERRORS.PASSKEY_CANCELLED },
} as const satisfies ActionResult;

const needsPaperKey = {
  ok: false,
  error: {
    code: 'PAPER_KEY_NEEDED',
    message: 'Your paper key must confirm this.',
    remedy: 'Type the code from your paper.',
  },
} as const satisfies ActionResult;

/** A phone, and a browser that has signed in anew on each of 31 days. */
const deviceLimit: ActionResult = {
  ok: false,
  error: {
    code: 'DEVICE_LIMIT',
    message: 'Your account has as many devices as it may have.',
    remedy: 'Choose devices that you no longer use, and remove them.',
    devices: [
      { deviceId: 'd', kind: 'phone', addedMs: NOW_MS - 400 * DAY_MS, renewedMs: NOW_MS - DAY_MS },
      ...Array.from({ length: 31 }, (_, at) => ({
        deviceId: `d${at}`,
        kind: 'browser' as const,
        addedMs: NOW_MS - (31 - at) * DAY_MS,
        ...(at > 0 && { isSuggested: true as const }),
      })),
    ],
  },
};

const refuse = async () => refused;
/** The code of a fake device, which is added at once. */
export const NEW_DEVICE_CODE = 'K7QM-3XPA';

const LINK = `http://localhost:8080/#${'pGF2AWRwb29sghk0ElggAAECAwQFBgcICQoLDA0ODw'.repeat(5)}`;
const INVITE_EXPIRY_MS = Date.UTC(2026, 10, 30, 9, 0);

const ignoredActions = {
  stopWaiting: () => {},
  dismissRemoval: () => {},
  declineSecondOwner: () => {},
  showOlder: () => {},
  setActivePool: () => {},
  markShown: () => {},
  skipUnread: () => {},
  setTyping: () => {},
};

/**
 * A fake engine for the gallery. Its view changes only with the event `scene`. It can create an invite
 * and add one device, it searches by words, and a connection check returns `report` ('busy': the check never
 * ends). All other actions fail.
 */
export function fakeRockpool(view: () => ClientView, report?: ConnectionReport | 'busy'): Rockpool {
  const answers: Partial<Rockpool> = {
    view,
    subscribe: (onChange) => {
      addEventListener('scene', onChange);
      return () => removeEventListener('scene', onChange);
    },
    addDevice: async (code) =>
      code === NEW_DEVICE_CODE ? { ok: true, value: undefined } : unknownCode,
    signIn: async (_lifeMs, removedIds) => (removedIds ? refused : deviceLimit),
    answerDigits: () => {},
    cancelLinking: () => {},
    createAccount: async () => (view().arrival.kind === 'invite' ? noPasskey : refused),
    shutOutDevice: async (_device, _passkey, _others, paperKey) =>
      view().me?.passkeys.length === 0 && paperKey === undefined ? needsPaperKey : refused,
    createPaperKey: async () => ({ ok: true, value: '008J-4CT4-ANK7-F24S-NAXW-SQFE-ZZQY' }),
    findPaperKeyUse: async () => {
      return { ok: true, value: { deviceIds: ['d8'], passkeyIds: ['02'], isKeyKnown: true } };
    },
    dismissArrival: () => {},
    invite: async () => ({
      ok: true,
      value: { id: 'i1', link: LINK, namedLink: LINK, expiryMs: INVITE_EXPIRY_MS },
    }),
    hasServerAnchor: async () => true,
    transfers: () => transfers,
    offerFile: (_pool, file) =>
      file.read(0, file.size ?? 0).then(
        () => refused,
        () => changedFile,
      ),
    ...fileAnswers(refuse),
    exportPools: async () => ({ ok: true, value: { bytes: 1_234_000_000, files: [] } }),
    hideAddress: async () => ({ ok: true, value: undefined }),
    ...fakeBoard(),
    ...fakeRelaying(view),
    checkConnection: () => {
      if (report === 'busy') return new Promise(() => {});
      return Promise.resolve(report === undefined ? refused : { ok: true, value: report });
    },
    administer: async (request) => {
      const value = adminAnswer(request, !view().server.mayLackMajority);
      return value === undefined ? refused : { ok: true, value };
    },
    accountNames: async () => ({ ok: true, value: {} }),
    ...ignoredActions,
    search: fakeSearch(view),
    listEvents: async () => ({ ok: true, value: { dates: [], hasMore: false } }),
    showFrom: showFirstUnread(() => view().pools),
    stop: async () => {},
  };
  return {
    ...Object.fromEntries(ACTION_NAMES.map((name) => [name, refuse])),
    ...answers,
  } as Rockpool;
}
