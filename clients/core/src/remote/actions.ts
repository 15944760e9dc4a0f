// What a guest can ask of the host that runs the engine: another tab (ADR 0013), or the agent behind a window (ADR 0045).

import type { Transfer } from '../view/account.ts';
import type { ClientView, Rockpool } from '../view/client.ts';

/** Raise this when a page of the build before could not show the view, or would call an action wrongly. */
export const TAB_PROTOCOL = 1;

/** What a guest can read without a call. */
export interface Shown {
  readonly view: ClientView;
  readonly transfers: readonly Transfer[];
}

/** Each tab has its own form of these. */
type NoAction = 'view' | 'subscribe' | 'transfers' | 'setActivePool' | 'stop';
export type ActionName = Exclude<keyof Rockpool, NoAction>;

/**
 * `forwarded`: the host runs it. `sent`: the same, without a result that could report a failure. `here`: the tab first takes
 * over the engine, because browsers ask for a passkey only in the tab in front, or because the action reads a whole archive.
 * A window cannot take over, so it does not offer these.
 */
export const ACTIONS: Readonly<Record<ActionName, 'forwarded' | 'sent' | 'here'>> = {
  createAccount: 'here',
  signIn: 'here',
  recoverAccount: 'here',
  linkThisDevice: 'here',
  addDevice: 'here',
  shutOutDevice: 'here',
  completeRemovals: 'here',
  createPasskey: 'here',
  addPasskey: 'here',
  removePasskey: 'here',
  createPaperKey: 'here',
  addPaperKey: 'here',
  removePaperKey: 'here',
  undoPaperKeyUse: 'here',
  closeAccount: 'here',
  signOut: 'here',
  exportPools: 'here',
  importPools: 'here',
  acceptInvite: 'forwarded',
  findPaperKeyUse: 'forwarded',
  createPool: 'forwarded',
  invite: 'forwarded',
  withdrawInvite: 'forwarded',
  endMembership: 'forwarded',
  decideUnconfirmed: 'forwarded',
  setRole: 'forwarded',
  ignore: 'forwarded',
  sendText: 'forwarded',
  editText: 'forwarded',
  retract: 'forwarded',
  react: 'forwarded',
  markEntry: 'forwarded',
  markSeen: 'forwarded',
  shareSeen: 'forwarded',
  setRules: 'forwarded',
  setKeptDaysHere: 'forwarded',
  setPoolPicture: 'forwarded',
  setAlias: 'forwarded',
  setAliasPicture: 'forwarded',
  search: 'forwarded',
  showFrom: 'forwarded',
  shareDraft: 'forwarded',
  saveEntry: 'forwarded',
  keepPool: 'forwarded',
  addServerAnchor: 'forwarded',
  offerFile: 'forwarded',
  fetchFile: 'forwarded',
  openFile: 'forwarded',
  pauseFile: 'forwarded',
  deleteFileHere: 'forwarded',
  keepFile: 'forwarded',
  noteSaved: 'forwarded',
  storage: 'forwarded',
  setFileSettings: 'forwarded',
  freeUp: 'forwarded',
  createFileLink: 'forwarded',
  fileLinks: 'forwarded',
  revokeFileLink: 'forwarded',
  hideAddress: 'forwarded',
  relaying: 'forwarded',
  dismissReport: 'forwarded',
  setRelayQuota: 'forwarded',
  renameMe: 'forwarded',
  setPicture: 'forwarded',
  renameDevice: 'forwarded',
  renamePool: 'forwarded',
  checkConnection: 'forwarded',
  administer: 'forwarded',
  setNotifyLevel: 'forwarded',
  setQuietHours: 'forwarded',
  pushKey: 'forwarded',
  setPushSubscription: 'forwarded',
  openBoard: 'forwarded',
  changeBoard: 'forwarded',
  startBroadcast: 'forwarded',
  listen: 'forwarded',
  joinCall: 'forwarded',
  handOver: 'forwarded',
  answerDigits: 'sent',
  cancelLinking: 'sent',
  dismissArrival: 'sent',
  hasServerAnchor: 'sent',
  stopWaiting: 'sent',
  dismissRemoval: 'sent',
  showOlder: 'sent',
  markShown: 'sent',
};

export const ACTION_NAMES = Object.keys(ACTIONS) as readonly ActionName[];

/** The engine as a tab uses it: its own, or that of the host. */
export interface Backend {
  /** Undefined until the engine has opened its store. */
  view(): ClientView | undefined;
  transfers(): readonly Transfer[];
  call(name: ActionName | 'setActivePool', args: readonly unknown[]): unknown;
  close(): void;
}
