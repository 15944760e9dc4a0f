// [STBY-1] Posts a mailbox's heartbeat to its nodes.

import { readShortBody } from '../../http/short-body.ts';
import {
  HEARTBEAT_ANSWER_BYTES_MAX,
  HEARTBEAT_PATH,
  mailboxToken,
} from '../../node-messages/mailbox-heartbeat.ts';
import { CBOR_TYPE } from '../../push/signers.ts';
import { ASK_TIMEOUT_MS, type RoleDeps } from './role.ts';
import type { Transport } from './transport.ts';

/**
 * These statuses come from a proxy that has no route for the heartbeat, or from a node of version 0.5.0 whose cluster
 * has not reached cluster version 3.
 */
const NOT_CHOOSING = [400, 404];

export function askingNodes(
  nodes: readonly string[],
  secret: string,
): RoleDeps<Transport>['askNodes'] {
  const headers = { authorization: mailboxToken(secret), 'content-type': CBOR_TYPE };
  return (beat, mayNotChoose) => {
    const post = {
      method: 'POST',
      headers,
      body: new Uint8Array(beat),
      redirect: 'manual',
    } as const;
    const ask = async (node: string) => {
      const signal = AbortSignal.timeout(ASK_TIMEOUT_MS);
      const answer = await fetch(node + HEARTBEAT_PATH, { ...post, signal });
      const body = await readShortBody(answer, HEARTBEAT_ANSWER_BYTES_MAX);
      if (NOT_CHOOSING.includes(answer.status) && mayNotChoose) return undefined;
      if (answer.ok && body) return body;
      throw new Error(
        `${node} ${answer.status === 403 ? 'has another cluster secret' : 'is not ready'}`,
      );
    };
    return Promise.any(nodes.map(ask));
  };
}
