// A released node takes no introductions. If it was away while another one joined, it refuses that node, and learns of
// it only from the meta group. If the new node leads that group, the returning node would never learn anything again.
// So the leader of the meta group hands it over when a node keeps accepting and closing its connections.

/** A node that stops, or a network that fails, ends each of the two connections once. */
const BREAKS_MIN = 5;
/** The other voters may be unknown there too, and the group must come to rest. */
const HANDOVERS_MAX = 3;

export class UnknownLeader {
  /** By node, since it was last connected. */
  readonly #nodes = new Map<string, { breaks: number; handovers: number }>();

  /** A connection to the node broke. */
  lost(node: string): void {
    const counts = this.#nodes.get(node) ?? { breaks: 0, handovers: 0 };
    counts.breaks += 1;
    this.#nodes.set(node, counts);
  }

  /** Called regularly, with the nodes that are not connected. */
  observe(away: readonly string[]): void {
    for (const node of this.#nodes.keys()) if (!away.includes(node)) this.#nodes.delete(node);
  }

  /** True if the meta group should be handed over now, which is then counted. */
  takeHandover(): boolean {
    const due = [...this.#nodes.values()].filter(({ breaks, handovers }) => {
      return breaks >= BREAKS_MIN && handovers < HANDOVERS_MAX;
    });
    for (const counts of due) {
      counts.breaks = 0;
      counts.handovers += 1;
    }
    return due.length > 0;
  }
}
