// [STBY-7] Determines whether a node's machine has mail or pool backups that no other machine has.

import { type NodeInfo, parseAddress } from '@rockpool/cluster';
import type { NodeStatus } from '../control/control-messages.ts';
import { operatorMessage } from '../operator-errors.ts';

export interface OnlyCopy {
  readonly words: string;
  /** A standby is running, and could get a complete copy. */
  readonly hasStandby: boolean;
  /** A standby is copying at the moment, so waiting helps. */
  readonly isCopied: boolean;
  /**
   * The machine's mailbox is a standby that must still transfer backups to the active mailbox. The transfer works only
   * while a node on that machine is a member of the cluster.
   */
  readonly isFormer: boolean;
}

export function refusalFor({ words, isFormer }: OnlyCopy): string {
  const next = isFormer
    ? 'Run it until it has handed them over. If it is lost, try again once it has been silent for a day.'
    : 'rockpool status shows each copy.';
  return operatorMessage('CLI_ONLY_COPY', `Not yet: ${words}. ${next}`);
}

/** A mailbox counts as being on a node's machine if the other machines reach the mailbox and the node at the same host. */
export function onlyCopyAt(
  { services = [] }: Pick<NodeStatus, 'services'>,
  { name, peerAddress }: Pick<NodeInfo, 'name' | 'peerAddress'>,
): OnlyCopy | undefined {
  const hostOf = (address: string) => parseAddress(address)?.host;
  const here = services.filter((it) => it.isOnlyCopy && hostOf(it.url) === hostOf(peerAddress));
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
