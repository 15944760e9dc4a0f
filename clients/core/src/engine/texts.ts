// The user-facing texts about the store, the sign-in and the account's devices.

import { textsOf } from '../base/text/wording.ts';

export const say = textsOf({
  'storeBlocked.reason': 'This device could not read or write its storage.',
  'storeBlocked.remedy': 'Free some space, allow storage for this page, and reload it.',
  storeNewer: 'A newer version of Rockpool has stored the data on this device. Nothing is lost.',
  invalidHistory: 'A server sent an invalid history of a pool. This device ignored it.',
  poolLimit: 'You have as many pools and private chats as this server allows: {count}.',
  'poolLimit.remedy':
    'Leave a pool or a chat that you no longer need. Archiving one does not free its place.',
  signInExpired: 'The sign-in of this device has expired. Sign in again to go on.',
  signInEnds: 'This device could not renew its sign-in, which ends on {day}.',
  signInEnded: 'This device could not renew its sign-in, which ended on {day}.',
  'unreached.message': 'It has reached no server for a while.',
  'unreached.remedy': 'Check its connection.',
  pairingElsewhere: 'Another of your devices is adding a new device to your account.',
  'added.browser': 'A browser was added to your account.',
  'added.desktop': 'A computer was added to your account.',
  'added.phone': 'A phone was added to your account.',
  'added.anchor': 'An always-on device was added to your account.',
  'addedByPaperKey.browser': 'A browser was added to your account with your paper key.',
  'addedByPaperKey.desktop': 'A computer was added to your account with your paper key.',
  'addedByPaperKey.phone': 'A phone was added to your account with your paper key.',
  'addedByPaperKey.anchor': 'An always-on device was added to your account with your paper key.',
});
