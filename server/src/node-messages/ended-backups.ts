// [BKP-18] Defines the request with which a mailbox asks its nodes which pools and accounts have ended.

import { array, bytes, map, oneOf } from '@rockpool/protocol';

export const ENDED_PATH = '/mailbox-ended';
export const ENDED_IDS_MAX = 256;
export const ENDED_BYTES_MAX = 16 * 1024;

/** The request lists ids of pools and users, and the answer lists the ids that have ended. */
export const endedSchema = map({ v: oneOf(1), ids: array(bytes(32), ENDED_IDS_MAX) });
