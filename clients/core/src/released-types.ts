// Groups of actions that released versions have exported under these names.

import type { Rockpool } from './rockpool.ts';

type Group<Names extends string> = Pick<Rockpool, Extract<Names, keyof Rockpool>>;

export type BoardActions = Group<'openBoard' | 'changeBoard'>;
export type BroadcastActions = Group<'startBroadcast' | 'listen'>;
export type CallActions = Group<'joinCall'>;
export type NearbyActions = Group<'handOver'>;
export type ConversationActions = Group<
  | 'editText'
  | 'retract'
  | 'react'
  | 'markEntry'
  | 'markSeen'
  | 'shareSeen'
  | 'setRules'
  | 'setKeptDaysHere'
  | 'setPoolPicture'
  | 'setAlias'
  | 'setAliasPicture'
  | 'search'
  | 'showFrom'
>;
export type FileActions = Group<
  | 'fetchFile'
  | 'pauseFile'
  | 'deleteFileHere'
  | 'keepFile'
  | 'noteSaved'
  | 'createFileLink'
  | 'fileLinks'
  | 'revokeFileLink'
  | 'storage'
  | 'setFileSettings'
  | 'freeUp'
>;
