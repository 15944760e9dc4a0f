// Loads the code of the features, and keeps the parts that run.

import type { PoolRoom } from '../pool/pool-room.ts';
import type { EngineContext, SignIn } from './context.ts';
import type { DevicePart, Feature } from './feature.ts';

export class FeatureHost {
  readonly #features: readonly Feature[];
  readonly #engine: EngineContext;
  /** By the name of their feature, in the order of the list. */
  #running = new Map<string, DevicePart>();
  readonly #used = new Map<string, DevicePart>();

  constructor(features: readonly Feature[], engine: EngineContext) {
    this.#features = features;
    this.#engine = engine;
    for (const feature of features)
      if (feature.starts === 'first') this.#running.set(feature.api.name, feature.start(engine));
  }

  /** The parts that get events. */
  parts(): Iterable<DevicePart> {
    return this.#running.values();
  }

  /** Undefined if the feature needs an account, or starts on use and has not been used. */
  running({ api }: Feature): DevicePart | undefined {
    return this.#running.get(api.name) ?? this.#used.get(api.name);
  }

  /** Starts the feature if it starts on use. */
  async use(feature: Feature): Promise<DevicePart | undefined> {
    if (feature.starts !== 'onUse') return this.running(feature);
    const { start } = await feature.load();
    const part = this.running(feature) ?? start(this.#engine);
    this.#used.set(feature.api.name, part);
    return part;
  }

  loadCode(starts: 'withAccount' | 'onUse'): Promise<unknown> {
    return Promise.all(this.#features.map((it) => it.starts === starts && it.load()));
  }

  async signIn(signIn: SignIn): Promise<void> {
    const started = new Map<string, DevicePart>();
    for (const feature of this.#features) {
      if (feature.starts !== 'withAccount') continue;
      started.set(feature.api.name, (await feature.load()).start(this.#engine, signIn));
    }
    await Promise.all([...started.values()].map((part) => part.load?.()));
    this.#running = new Map([...this.#running, ...started]);
  }

  addPartsTo(room: PoolRoom): void {
    for (const [name, part] of this.#running) if (part.pool) room.addPart(name, part.pool(room));
  }

  /** Stops the parts that have started with the account. */
  signOut(): Promise<unknown> {
    const ended = this.#features.filter(({ starts }) => starts === 'withAccount');
    const stopping = ended.map((feature) => this.running(feature)?.stop?.());
    for (const { api } of ended) this.#running.delete(api.name);
    return Promise.all(stopping);
  }

  stop(): Promise<unknown> {
    const parts = [...this.#running.values(), ...this.#used.values()];
    return Promise.all(parts.map((part) => part.stop?.()));
  }
}
