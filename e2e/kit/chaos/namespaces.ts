// A network namespace for each node, connected by a bridge in another one. To block the route from one node to another,
// the first node gets a neighbour entry with an unused hardware address for the second. Packets in this direction are then
// lost silently.
import { NetworkNamespaces } from '../network/network-namespaces.ts';
import type { Route, TestNetwork } from './test-network.ts';

const INTERFACE = 'eth0';
const UNUSED_ADDRESS = '02:00:00:00:00:ff';
const SWITCH = 'switch';

export class Namespaces implements TestNetwork {
  readonly #spaces: NetworkNamespaces;
  readonly #nodes: readonly number[];

  private constructor(spaces: NetworkNamespaces, nodes: readonly number[]) {
    this.#spaces = spaces;
    this.#nodes = nodes;
  }

  static missingRequirement(): Promise<string | undefined> {
    return NetworkNamespaces.missingRequirement();
  }

  /** `purpose` is a word without a hyphen. */
  static async make(count: number, purpose = 'chaos'): Promise<Namespaces> {
    const nodes = Array.from({ length: count }, (_, at) => at);
    const namespaces = new Namespaces(await NetworkNamespaces.open(purpose), nodes);
    try {
      await namespaces.#build();
      return namespaces;
    } catch (error) {
      await namespaces.remove();
      throw error;
    }
  }

  addressOf(node: number): string {
    return `10.77.0.${node + 1}`;
  }

  enter(node: number): readonly string[] {
    return this.#spaces.enter(namespaceOf(node));
  }

  async blockOnly(routes: readonly Route[]): Promise<void> {
    for (const from of this.#nodes) {
      for (const to of this.#nodes.filter((other) => other !== from)) {
        const isBlocked = routes.some((route) => route.from === from && route.to === to);
        await this.#neighbour({ from, to }, isBlocked ? UNUSED_ADDRESS : hardwareAddressOf(to));
      }
    }
  }

  async remove(): Promise<void> {
    await this.#spaces.remove();
  }

  async #build(): Promise<void> {
    const spaces = this.#spaces;
    await spaces.add(SWITCH);
    await spaces.ip(SWITCH, 'link', 'add', 'bridge0', 'type', 'bridge');
    await spaces.ip(SWITCH, 'link', 'set', 'bridge0', 'up');
    for (const node of this.#nodes) {
      const namespace = namespaceOf(node);
      const port = `port${node}`;
      await spaces.add(namespace);
      await spaces.cable(namespace, INTERFACE, SWITCH, port);
      await spaces.ip(SWITCH, 'link', 'set', port, 'master', 'bridge0', 'up');
      const hardware = ['address', hardwareAddressOf(node)];
      await spaces.ip(namespace, 'link', 'set', INTERFACE, ...hardware, 'up');
      await spaces.ip(namespace, 'address', 'add', `${this.addressOf(node)}/24`, 'dev', INTERFACE);
    }
    await this.blockOnly([]);
  }

  #neighbour({ from, to }: Route, hardware: string): Promise<unknown> {
    const entry = [this.addressOf(to), 'lladdr', hardware, 'nud', 'permanent'];
    return this.#spaces.ip(namespaceOf(from), 'neighbour', 'replace', ...entry, 'dev', INTERFACE);
  }
}

function namespaceOf(node: number): string {
  return `${node + 1}`;
}

function hardwareAddressOf(node: number): string {
  return `02:00:00:00:00:0${node + 1}`;
}
