// For how long each node has been connected to this one, or away. Votes and leaders move only because of what
// lasts: a restart moves no vote, and a node that keeps failing gets none.

/** 10 s with the default tick. */
const STEADY_TICKS = 200;
/** A minute, which is more than a restart or an upgrade of a node takes. */
const GONE_TICKS = 1_200;

/** steady: connected for a while. gone: away for long. unsure: anything between. */
export type Presence = 'steady' | 'unsure' | 'gone';

interface Since {
  readonly isConnected: boolean;
  readonly tick: number;
}

export class Presences {
  readonly #self: string;
  #nodes = new Map<string, Since>();
  #nowTick = 0;

  constructor(self: string) {
    this.#self = self;
  }

  /** Called regularly, with all nodes of the cluster. */
  observe(nowTick: number, nodes: readonly string[], connected: (node: string) => boolean): void {
    this.#nowTick = nowTick;
    const states = nodes.map((node): [string, Since] => {
      const [before, isConnected] = [this.#nodes.get(node), connected(node)];
      return [node, before?.isConnected === isConnected ? before : { isConnected, tick: nowTick }];
    });
    this.#nodes = new Map(states);
  }

  /** The connection broke. It may be back before the next observation. */
  lost(node: string): void {
    if (this.#nodes.get(node)?.isConnected === true) this.#nodes.delete(node);
  }

  readonly of = (node: string): Presence => {
    if (node === this.#self) return 'steady';
    const since = this.#nodes.get(node);
    if (since === undefined) return 'unsure';
    const ticks = this.#nowTick - since.tick;
    if (since.isConnected) return ticks >= STEADY_TICKS ? 'steady' : 'unsure';
    return ticks >= GONE_TICKS ? 'gone' : 'unsure';
  };
}
