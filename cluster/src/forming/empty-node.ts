// A node without data. It joins the cluster that the other nodes have, and founds one only when it is told to, [FORM-4].

import { NodeError } from '../node-error.ts';
import type { InitNode, JoinOptions } from '../options.ts';
import type { ClusterView } from '../ports.ts';
import {
  type Answer,
  type EmptyStanding,
  emptyNodesIn,
  founderObstacle,
  foundingObstacle,
  freeName,
  membersIn,
  type Survey,
} from './decisions.ts';
import type { FormRequest } from './messages.ts';

export interface FormingPorts {
  /** Asks every address at which a node is expected. Never rejects. */
  survey(): Promise<Survey>;
  /** Never rejects. */
  ask(at: string, request: FormRequest): Promise<Answer>;
  /** Waits between two tries. Resolves to false if there must be no further one. */
  pause(): Promise<boolean>;
  /** Tells the operator what is being waited for. */
  report(words: string): void;
}

export interface EmptyNodePorts extends FormingPorts {
  /** Makes the data of a node that `admit` adds to a cluster. If it rejects, there is none. */
  join(options: Omit<JoinOptions, 'dataDir'>): Promise<void>;
  /** The same for the only node of a new cluster. */
  found(node: InitNode, order: string): Promise<void>;
}

/** A member has not added the node. */
class Refusal extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

export class EmptyNode {
  readonly #ports: EmptyNodePorts;
  #standing: EmptyStanding;
  /** Once this is true, the node stays busy, so that it never looks empty again. */
  #hasCluster = false;

  constructor(own: Omit<EmptyStanding, 'kind' | 'isBusy'>, ports: EmptyNodePorts) {
    this.#standing = { kind: 'empty', isBusy: false, ...own };
    this.#ports = ports;
  }

  /** Resolves to true when the node has its data, and to false if it was stopped first. */
  async run(): Promise<boolean> {
    do {
      const waiting = await this.#tryToJoin(await this.#ports.survey());
      if (this.#hasCluster) return true;
      if (waiting !== undefined) this.#ports.report(waiting);
    } while (await this.#ports.pause());
    return this.#hasCluster;
  }

  /** Rejects if the node was told to found a cluster, and has not. */
  async answer(request: FormRequest): Promise<Answer> {
    if (request.kind === 'join') throw new NodeError('NODE_NOT_INITIALISED', '');
    if (request.kind === 'found') await this.#found(request.order);
    return this.#standing;
  }

  async #found(order: string): Promise<void> {
    if (this.#standing.isBusy) throw new NodeError('FORM_NOT_YET', 'The node is busy.');
    await this.#whileBusy(async () => {
      const surveys = [await this.#ports.survey(), await this.#ports.survey()] as const;
      const obstacle = founderObstacle(surveys, this.#standing);
      if (obstacle !== undefined) throw new NodeError('FORM_NOT_YET', obstacle);
      const { address } = this.#standing;
      await this.#ports.found({ name: freeName(address, []), peerAddress: address }, order);
    });
  }

  /** Returns what the node waits for. */
  async #tryToJoin(survey: Survey): Promise<string | undefined> {
    const { boot, size, isBusy } = this.#standing;
    if (isBusy) return undefined;
    const address =
      this.#standing.address || emptyNodesIn(survey).find((it) => it.boot === boot)?.at;
    if (address === undefined) return WAITING.forOwnAddress(survey.map(({ at }) => at));
    this.#standing = { ...this.#standing, address };
    const members = membersIn(survey);
    if (members.length === 0) {
      const obstacle = foundingObstacle(survey, size);
      const { backup } = emptyNodesIn(survey).find((node) => node.backup !== '') ?? {};
      // A node that does not answer may have the data, so nothing is advised that would give it up.
      return obstacle === undefined ? WAITING.forPermission(backup) : WAITING.forNodes(obstacle);
    }
    if (new Set(members.map(({ view }) => view.clusterId)).size > 1) {
      return WAITING.forOneCluster(members.map(({ at, view }) => `${at} (${view.clusterId})`));
    }
    const refusals: Refusal[] = [];
    // A member may be cut off from the majority, so each is tried.
    for (const { at, view } of members) {
      const refusal = await this.#takePlace(at, view);
      if (refusal === undefined) return undefined;
      refusals.push(refusal);
    }
    // Only if no member has a majority must the operator think of giving up data.
    return (refusals.find(({ code }) => code !== 'FORM_NO_MAJORITY') ?? refusals[0])?.message;
  }

  /** A listed node with this node's address has lost its data. */
  async #takePlace(at: string, { nodes }: ClusterView): Promise<Refusal | undefined> {
    const { address } = this.#standing;
    const former = nodes.find(({ peerAddress }) => peerAddress === address);
    const refusal = await this.#join(at, former?.name ?? freeName(address, nodes), former?.id);
    if (refusal?.code === 'MEMBER_NAME_TAKEN') return new Refusal(refusal.code, WAITING.forName);
    if (refusal?.code !== 'MEMBER_NEEDED') return refusal;
    // No running node can take over the votes, so the former node cannot leave first, and its name is not free.
    return this.#join(at, freeName(address, nodes), former?.id);
  }

  async #join(at: string, name: string, former: string | undefined) {
    const { isBusy, boot, address: peerAddress } = this.#standing;
    if (isBusy) return undefined;
    const admit: JoinOptions['admit'] = async (node) => {
      const answer = await this.#ports.ask(at, { kind: 'join', node, boot, former });
      if (answer.kind === 'member') return answer.view;
      const { code, message } = answer.kind === 'failure' ? answer : { code: '', message: '' };
      throw new Refusal(code, `The node at ${at} has not added it. ${message}`);
    };
    try {
      await this.#whileBusy(() => this.#ports.join({ name, peerAddress, admit }));
      return undefined;
    } catch (error) {
      if (error instanceof Refusal) return error;
      throw error;
    }
  }

  async #whileBusy(makeData: () => Promise<void>): Promise<void> {
    this.#standing = { ...this.#standing, isBusy: true };
    try {
      await makeData();
      this.#hasCluster = true;
    } finally {
      this.#standing = { ...this.#standing, isBusy: this.#hasCluster };
    }
  }
}

const WAITING = {
  forName: 'Another node has just joined under the same name, so this one tries the next.',
  forOwnAddress: (asked: readonly string[]) =>
    `This node is at none of the expected addresses (${asked.join(', ')}). Add it, or set ROCKPOOL_PEER_ANNOUNCE.`,
  forNodes: (obstacle: string) => `No cluster answers, and not all nodes are there. ${obstacle}`,
  forPermission: (backup: string | undefined) =>
    backup === undefined
      ? 'All nodes are there, and all are empty. To begin a new cluster: rockpool form. If disks are missing, mount them. If the data is lost: rockpool form --restore FILE.'
      : `All nodes are there, and all are empty, but one has a backup: ${backup}. If disks are missing, mount them. If the data is lost: rockpool form --restore FILE.`,
  forOneCluster: (members: readonly string[]) =>
    `Nodes of different clusters answer: ${members.join(', ')}. After a restore or recovery, delete the data of the former nodes.`,
};
