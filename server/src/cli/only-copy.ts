// [STBY-7] Whether a node's machine has mail or backups that no other one has.

import { type NodeInfo, parseAddress } from '@rockpool/cluster';
import type { NodeStatus } from '../control/control-messages.ts';
import { operatorMessage } from '../operator-errors.ts';

export interface OnlyCopy {
  readonly words: string;
  /** A standby runs, and could have a whole copy. */
  readonly hasStandby: boolean;
  /** One is copying, so that waiting helps. */
  readonly isCopied: boolean;
  /** Its mailbox is not the active one, and has backups to hand over. It cannot without a node that is a member. */
  readonly isFormer: boolean;
}

export function refusalFor({ words, isFormer }: OnlyCopy): string {
  const next = isFormer
    ? 'Run it until it has handed them over. If it is lost, try again once it has been silent for a day.'
    : 'rockpool status shows each copy.';
  return operatorMessage('CLI_ONLY_COPY', `Not yet: ${words}. ${next}`);
}

/** A mailbox is on the machine of a node if the others reach both at the same host. */
export function onlyCopyAt(
  { services = [] }: Pick<NodeStatus, 'services'>,
  { name, peerAddress }: Pick<NodeInfo, 'name' | 'peerAddress'>,
): OnlyCopy | undefined {
  const depsOf = (address: string) => parseAddress(address)?.host;
  const here = services.filter((it) => it.isOnlyCopy && depsOf(it.url) === depsOf(peerAddress));
  const only = here.find(({ kind }) => kind === 'standby') ?? here[0];
  if (only === undefined) return undefined;
  const standbys = services.filter(({ copiedPercent = 100 }) => copiedPercent < 100);
  const percents = standbys.flatMap((it) => (it.state === 'up' ? (it.copiedPercent ?? 0) : []));
  const isCopied = percents.length > 0 && only.state === 'up';
  const progress = isCopied ? `, of which ${Math.max(...percents)} % are copied` : '';
  return {
    words: `the machine of node ${name} has the only copy of mail and backups${progress}`,
    hasStandby: standbys.length > 0,
    isCopied,
    isFormer: only.kind === 'standby',
  };
}
