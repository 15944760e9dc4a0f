import type { ClientView, FileSource, Rockpool } from '@rockpool/client-core';
import { TAB_PROTOCOL } from '@rockpool/client-core/remote';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { ENGINE_LOCK, TAB_CHANNEL } from '../src/platform/tabs/messages.ts';
import { Tab, type TabOptions, type TabState } from '../src/platform/tabs/tab.ts';

const GONE = { ok: false, error: { code: 'DEVICE_FAILED', message: '', remedy: '' } } as const;

class FakeEngine {
  isStopped = false;
  readonly calls: unknown[][] = [];
  readonly blobs = { asFile: async () => undefined };
  readonly #listeners = new Set<() => void>();
  #view = {
    stage: 'signedIn',
    arrival: { kind: 'firstAdmin' },
    server: { status: 'online' },
    pools: [{ id: 'a', unread: 0 }],
    notices: [],
  } as unknown as ClientView;

  readonly rockpool = {
    view: () => this.#view,
    subscribe: (listener: () => void) => {
      this.#listeners.add(listener);
      return () => this.#listeners.delete(listener);
    },
    transfers: () => [],
    setActivePool: (...args: unknown[]) => void this.calls.push(['setActivePool', ...args]),
    sendText: async (_pool: string, text: string) => {
      this.calls.push(['sendText', text]);
      if (text === 'never answered') await new Promise(() => {});
      this.publish({ notices: [{ id: 1, tone: 'info', text }] });
      return { ok: true, value: {} };
    },
    offerFile: async (_pool: string, file: FileSource, options: unknown) => {
      this.calls.push(['offerFile', options]);
      return { ok: true, value: await file.read(1, 2) };
    },
    keepOutgoing: (_pool: string, key: string) => {
      this.calls.push(['keepOutgoing', key]);
      return new Promise(() => {});
    },
    createPasskey: async () => ({ ok: true, value: this.calls.push(['createPasskey']) }),
    stop: () => this.stop(),
  } as unknown as Rockpool;

  publish(change: Partial<ClientView>): void {
    this.#view = { ...this.#view, ...change };
    for (const listener of this.#listeners) listener();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
  }
}

let opened = 0;

function openTab(t: Test, options: Partial<TabOptions<FakeEngine>> = {}) {
  const engines: FakeEngine[] = [];
  const states: TabState<FakeEngine>[] = [];
  const tab = new Tab<FakeEngine>({
    locks: navigator.locks,
    build: 'one',
    loadedMs: ++opened,
    takesOver: false,
    isVisible: () => false,
    failure: () => GONE,
    start: async () => engines[engines.push(new FakeEngine()) - 1] as FakeEngine,
    onState: (state) => void states.push(state),
    ...options,
  });
  t.teardown(() => tab.close());
  const role = () => {
    const state = states.at(-1);
    return state?.kind === 'ready' ? (state.engine ? 'engine' : 'client') : state?.kind;
  };
  const becomes = (wanted: string) => until(() => role() === wanted);
  return { tab, rockpool: tab.rockpool, engines, states, becomes };
}

async function engineTabAndClient(t: Test, clientOptions: Partial<TabOptions<FakeEngine>> = {}) {
  const engineTab = openTab(t);
  await engineTab.becomes('engine');
  const client = openTab(t, clientOptions);
  await client.becomes('client');
  return { engineTab, client, engine: engineTab.engines[0] as FakeEngine };
}

t.test('only a tab without the engine runs a timer', async (t) => {
  const [set, cleared] = [
    t.capture(globalThis, 'setInterval', setInterval),
    t.capture(globalThis, 'clearInterval', clearInterval),
  ];
  const running = () => {
    const ended = new Set(cleared.calls.map(({ args }) => args[0]));
    return set.calls.filter((it) => 'returned' in it && !ended.has(it.returned as never)).length;
  };
  const engineTab = openTab(t);
  await engineTab.becomes('engine');
  t.equal(running(), 0);
  await openTab(t, { takesOver: true }).becomes('engine');
  await engineTab.becomes('client');
  t.equal(running(), 1, 'the tab that has lost the engine watches the new host');
});

t.test('a second tab uses the engine of the first', async (t) => {
  const { engineTab, client, engine } = await engineTabAndClient(t);
  const { pools } = client.rockpool.view();
  t.same(await client.rockpool.sendText('a', 'hello'), { ok: true, value: {} });
  t.match(client.rockpool.view().notices, [{ text: 'hello' }], 'the effect is in its view');
  t.equal(client.rockpool.view().pools, pools, 'unchanged parts are the same objects');
  t.same(client.engines, []);
  t.same(
    client.rockpool.view().arrival,
    { kind: 'none' },
    'the link of the engine’s tab stays there',
  );
  t.equal(engineTab.rockpool.view(), engine.rockpool.view());
  const read = async (from: number, length: number) =>
    Uint8Array.of(7, 8, 9).slice(from, from + length);
  const offered = await client.rockpool.offerFile('a', { name: '', size: 3, mediaType: '', read });
  t.same(
    offered,
    { ok: true, value: Uint8Array.of(8, 9) },
    'the engine’s tab reads a file of the client',
  );
});

t.test('the pools of all tabs count as seen, until a tab closes', async (t) => {
  const { engineTab, client, engine } = await engineTabAndClient(t);
  engineTab.rockpool.setActivePool('a');
  client.rockpool.setActivePool('b', [], ['b']);
  await until(() => engineTab.tab.seenPools().length === 2);
  t.same(engine.calls.at(-1), ['setActivePool', 'b', ['a', 'b'], ['b']]);
  client.tab.close();
  await until(() => engineTab.tab.seenPools().length === 1);
  t.same(engine.calls.at(-1), ['setActivePool', 'a', ['a'], []]);
});

t.test('when the engine’s tab closes, a client goes on with the same API', async (t) => {
  const { engineTab, client, engine } = await engineTabAndClient(t);
  client.rockpool.setActivePool('a');
  const unanswered = client.rockpool.sendText('a', 'never answered');
  await until(() => engine.calls.some(([name]) => name === 'sendText'));
  engineTab.tab.close();
  t.same(await unanswered, GONE, 'an action with an unknown outcome fails, and is not repeated');
  await client.rockpool.sendText('a', 'next');
  t.same(client.engines[0]?.calls, [
    ['setActivePool', 'a', ['a'], []],
    ['sendText', 'next'],
  ]);
  t.same(new Set(client.states.map(({ kind }) => kind)), new Set(['ready']), 'the screen stays');
});

t.test(
  'a text with an id is sent by the next host, if the first closes before its answer',
  async (t) => {
    const { engineTab, client, engine } = await engineTabAndClient(t);
    void client.rockpool.sendText('a', 'never answered', { sendId: 'id' });
    await until(() => engine.calls.some(([name]) => name === 'sendText'));
    engineTab.tab.close();
    await until(() => client.engines[0]?.calls.some(([name]) => name === 'sendText') === true);
    t.same(client.engines[0]?.calls.at(-1), ['sendText', 'never answered']);
  },
);

t.test(
  'an unsent file is stored by the next host, if the first closes before its answer',
  async (t) => {
    const { engineTab, client, engine } = await engineTabAndClient(t);
    const isAsked = (it = engine) => it.calls.some(([name]) => name === 'keepOutgoing');
    const failed = client.rockpool.keepOutgoing('a', 'key', Uint8Array.of(1));
    await until(isAsked);
    engineTab.tab.close();
    await Promise.race([failed, until(() => client.engines.some(isAsked))]);
    t.same(client.engines[0]?.calls.at(-1), ['keepOutgoing', 'key']);
  },
);

for (const options of [{ whisperTo: 'ben', sendId: 'id' }, { once: true }]) {
  t.test(
    'a file that is being read when the engine’s tab closes is offered by the next one',
    async (t) => {
      const { engineTab, client, engine } = await engineTabAndClient(t);
      const content = Promise.withResolvers<Uint8Array>();
      const file = { name: '', size: 1, mediaType: '', read: () => content.promise };
      const offered = client.rockpool.offerFile('a', file, options);
      await until(() => engine.calls.some(([name]) => name === 'offerFile'));
      engineTab.tab.close();
      content.resolve(Uint8Array.of(1));
      t.match(await offered, { ok: true });
      t.same(client.engines[0]?.calls.at(-1), ['offerFile', options]);
    },
  );
}

t.test('a client takes over for an action that asks for a passkey', async (t) => {
  const { engineTab, client, engine } = await engineTabAndClient(t);
  t.match(await client.rockpool.createPasskey(), { ok: true });
  t.same(client.engines[0]?.calls.at(-1), ['createPasskey']);
  await engineTab.becomes('client');
  t.equal(engine.isStopped, true);
  await engineTab.rockpool.sendText('a', 'from the former host');
  t.same(client.engines[0]?.calls.at(-1), ['sendText', 'from the former host']);
});

t.test('a client that has missed a change joins again', async (t) => {
  const { client, engine } = await engineTabAndClient(t, { isVisible: () => true });
  const restore = t.intercept(BroadcastChannel.prototype, 'postMessage', {
    value: () => {},
  }).restore;
  engine.publish({ notices: [{ id: 1, tone: 'info', text: 'lost' }] });
  restore();
  await until(() => client.rockpool.view().notices.length === 1);
  t.same(client.engines, []);
});

t.test('only a visible tab takes over from a silent one', async (t) => {
  const suspended = navigator.locks.request(ENGINE_LOCK, () => new Promise(() => {}));
  const stolen = t.rejects(suspended, { name: 'AbortError' });
  const hidden = openTab(t);
  const visible = openTab(t, { isVisible: () => true });
  await Promise.all([visible.becomes('engine'), hidden.becomes('client'), stolen]);
  t.same(hidden.engines, []);
});

t.test('a newer build takes over, and the older one never starts again', async (t) => {
  const older = openTab(t);
  await older.becomes('engine');
  const newer = openTab(t, { build: 'two' });
  await Promise.all([newer.becomes('engine'), older.becomes('client')]);
  newer.tab.close();
  await older.becomes('outdated');
  t.equal(older.engines.length, 1);
});

t.test('an older tab waits for a newer one that is slow to start', async (t) => {
  const release = Promise.withResolvers<void>();
  const held = navigator.locks.request(ENGINE_LOCK, () => release.promise);
  const channel = new BroadcastChannel(TAB_CHANNEL);
  t.teardown(() => channel.close());
  let questions = 0;
  channel.onmessage = () => questions++;
  const older = openTab(t, { isVisible: () => true });
  const engineTab = { term: 't', build: 'two', loadedMs: Number.MAX_VALUE, state: 'starting' };
  channel.postMessage({ type: 'host', protocol: TAB_PROTOCOL, ...engineTab });
  await Promise.race([held, until(() => questions > 10 || older.states.length > 0)]);
  t.same(older.states, []);
  release.resolve();
  await older.becomes('outdated');
});

t.test('a tab does not use a host of another protocol', async (t) => {
  const release = Promise.withResolvers<void>();
  void navigator.locks.request(ENGINE_LOCK, () => release.promise);
  const client = openTab(t);
  const channel = new BroadcastChannel(TAB_CHANNEL);
  const engineTab = { term: 't', build: 'two', loadedMs: Number.MAX_VALUE, state: 'open' };
  channel.postMessage({ type: 'host', protocol: 99, ...engineTab });
  await client.becomes('outdated');
  channel.close();
  release.resolve();
  t.same(client.engines, []);
});

t.test('a locked host, or one whose data is being changed, has no guests', async (t) => {
  const { engineTab, client } = await engineTabAndClient(t);
  await engineTab.rockpool.stop();
  await client.becomes('elsewhere');
  const start = async (stayAlone: () => void) => {
    stayAlone();
    return new FakeEngine();
  };
  const locked = openTab(t, { start, takesOver: true });
  await Promise.all([locked.becomes('engine'), engineTab.becomes('elsewhere')]);
  t.equal(client.states.at(-1)?.kind, 'elsewhere');
  locked.tab.close();
  const reloaded = openTab(t, { start });
  await reloaded.becomes('engine');
  await client.tab.takeOver();
  t.match(client.states.slice(-2), [{ kind: 'opening' }, { kind: 'ready' }]);
});

t.test('an engine that loses the lock while it starts is stopped', async (t) => {
  const started = Promise.withResolvers<FakeEngine>();
  let isStarting = false;
  const start = () => {
    isStarting = true;
    return started.promise;
  };
  const slow = openTab(t, { start });
  await until(() => isStarting);
  openTab(t, { takesOver: true });
  await slow.becomes('client');
  const late = new FakeEngine();
  started.resolve(late);
  await until(() => late.isStopped);
  t.same(slow.states, [{ kind: 'ready', engine: undefined }]);
});

t.test('a tab that cannot start says why, and lets another one try', async (t) => {
  const failing = openTab(t, { start: () => Promise.reject(new Error('no storage')) });
  await failing.becomes('failed');
  t.match(failing.states, [{ cause: { message: 'no storage' } }]);
  await openTab(t).becomes('engine');
});
