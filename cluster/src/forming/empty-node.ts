// A node without data. It joins the cluster that the other nodes have, and founds one only when it is told to, [FORM-4].

import { NodeError } from '../node-error.ts';
import type { InitNode, JoinOptions } from '../options.ts';
import {
  type Answer,
  type EmptyStanding,
  emptyNodesIn,
  founderObstacle,
  foundingObstacle,
  membersIn,
  placeFor,
  type Survey,
} from './decisions.ts';
import type { FormRequest } from './messages.ts';

/** Any other refusal means that the member could not change the list of nodes. */
const OWN_MISTAKES = ['MEMBER_ADDRESS_TAKEN', 'MEMBER_NAME_TAKEN', 'MEMBERS_TOO_MANY'];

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

class Refusal extends Error {}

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
      await this.#ports.found({ name: placeFor(address, []).name, peerAddress: address }, order);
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
    if (members.length === 0) return WAITING.forPermission(foundingObstacle(survey, size));
    if (new Set(members.map(({ view }) => view.clusterId)).size > 1) {
      return WAITING.forOneCluster(members.map(({ at, view }) => `${at} (${view.clusterId})`));
    }
    let waiting: string | undefined;
    // A member may be cut off from the majority, so each is tried.
    for (const { at, view } of members) {
      waiting = await this.#joinThrough(at, address, placeFor(address, view.nodes));
      if (waiting === undefined) break;
    }
    return waiting;
  }

  async #joinThrough(at: string, peerAddress: string, place: ReturnType<typeof placeFor>) {
    if (this.#standing.isBusy) return undefined;
    const admit: JoinOptions['admit'] = async (node) => {
      const answer = await this.#ports.ask(at, { kind: 'join', node, former: place.former });
      if (answer.kind === 'member') return answer.view;
      const isOwn = answer.kind === 'failure' && OWN_MISTAKES.includes(answer.code);
      throw new Refusal(isOwn ? answer.message : WAITING.forMajority(at));
    };
    try {
      await this.#whileBusy(() => this.#ports.join({ name: place.name, peerAddress, admit }));
      return undefined;
    } catch (error) {
      if (error instanceof Refusal) return error.message;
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
  forOwnAddress: (asked: readonly string[]) =>
    `This node is at none of the expected addresses (${asked.join(', ')}). Add it, or set ROCKPOOL_PEER_ANNOUNCE.`,
  forPermission: (obstacle = 'All nodes are there, and all are empty.') =>
    `No cluster answers. ${obstacle} If there is one, start its nodes. If all its data is lost, restore a backup: rockpool form --restore FILE. To begin a new one: rockpool form.`,
  forOneCluster: (members: readonly string[]) =>
    `Nodes of different clusters answer: ${members.join(', ')}. After a restore or recovery, delete the data of the former nodes.`,
  forMajority: (at: string) =>
    `The cluster of ${at} could not add this node. It needs most of its nodes for that, so start them. If most have lost their data, run rockpool recover on one that has it, or delete the data of all and run rockpool form --restore FILE.`,
};
