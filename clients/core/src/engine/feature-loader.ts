// Loads the code of the features, and keeps their running plugins.

import { logOf } from '../base/log.ts';
import { stopEach } from '../base/stop-each.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import type { EngineContext, SignIn } from './context.ts';
import type { DevicePlugin, Feature } from './feature.ts';

export class FeatureLoader {
  readonly #features: readonly Feature[];
  readonly #engine: EngineContext;
  /** The map's keys are feature names, in the order of the list of features. */
  #running = new Map<string, DevicePlugin>();
  readonly #used = new Map<string, DevicePlugin>();

  constructor(features: readonly Feature[], engine: EngineContext) {
    this.#features = features;
    this.#engine = engine;
    for (const feature of features)
      if (feature.starts === 'first') this.#running.set(feature.api.name, feature.start(engine));
  }

  /** Returns the plugins that get events. */
  plugins(): Iterable<DevicePlugin> {
    return this.#running.values();
  }

  /** Returns undefined if the feature is waiting for an account, or starts on use and has not been used. */
  running({ api }: Feature): DevicePlugin | undefined {
    return this.#running.get(api.name) ?? this.#used.get(api.name);
  }

  /** Starts the feature if it starts on use. */
  async use(feature: Feature): Promise<DevicePlugin | undefined> {
    if (feature.starts !== 'onUse') return this.running(feature);
    const { start } = await feature.load();
    const plugin = this.running(feature) ?? start(this.#engine);
    this.#used.set(feature.api.name, plugin);
    return plugin;
  }

  loadCode(starts: 'withAccount' | 'onUse'): Promise<unknown> {
    return Promise.all(this.#features.map((it) => it.starts === starts && it.load()));
  }

  async signIn(signIn: SignIn): Promise<void> {
    const started = new Map<string, DevicePlugin>();
    for (const feature of this.#features) {
      if (feature.starts !== 'withAccount') continue;
      started.set(feature.api.name, (await feature.load()).start(this.#engine, signIn));
    }
    try {
      await Promise.all([...started.values()].map((plugin) => plugin.load?.()));
    } catch (cause) {
      await this.#stop(started.values());
      throw cause;
    }
    this.#running = new Map([...this.#running, ...started]);
  }

  addPluginsTo(openPool: PoolInstance): void {
    const summary = this.#engine.pools.get(openPool.id)?.summary;
    for (const [name, plugin] of this.#running)
      if (plugin.pool) openPool.addPlugin(name, plugin.pool(openPool, summary));
  }

  /** Stops the plugins that have started with the account. */
  signOut(): Promise<unknown> {
    const ended = this.#features.filter(({ starts }) => starts === 'withAccount');
    const stopped = this.#stop(ended.flatMap((feature) => this.running(feature) ?? []));
    for (const { api } of ended) this.#running.delete(api.name);
    return stopped;
  }

  stop(): Promise<unknown> {
    return this.#stop([...this.#running.values(), ...this.#used.values()]);
  }

  #stop(plugins: Iterable<DevicePlugin>): Promise<unknown> {
    return stopEach(plugins, logOf(this.#engine.platform, 'engine'));
  }
}
