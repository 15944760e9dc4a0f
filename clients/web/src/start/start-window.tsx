// Starts the page as the window of an agent, which runs the engine.

import { TAB_PROTOCOL } from '@rockpool/client-core/remote';
import {
  AGENT_STOPPED_CLOSE_CODE,
  type AskAgent,
  type Welcome,
} from '@rockpool/client-core/window';
import english from '../../messages/en/window.json' with { type: 'json' };
import { NoAgent } from '../features/window/window-banners.tsx';
import { AgentValues, agentBlobs } from '../platform/adapters/agent-storage.ts';
import { publicOrigin, setPublicOrigin } from '../platform/adapters/agent-window.ts';
import { type PageStorage, setPageStorage } from '../platform/adapters/borrowed-computer.ts';
import { chooseLanguage, chosenLanguage, LANGUAGE_CHOICE } from '../platform/language/choice.ts';
import { loadLanguage } from '../platform/language/load-language.ts';
import { texts } from '../platform/language/texts.ts';
import { placeOf } from '../platform/place/place.ts';
import { goTo, places } from '../platform/place/use-place.ts';
import type { AppServices } from '../platform/services.ts';
import {
  type AgentConnection,
  connectToAgent,
  initialCredentials,
} from '../platform/tabs/agent-connection.ts';
import { WindowRockpool } from '../platform/tabs/window-rockpool.ts';
import { pageError } from '../ui/own-error.ts';
import type { PageState } from './page.tsx';

const t = texts('window', english);

/** The window reconnects, because the socket can break while the agent still runs, for example when the computer sleeps. */
const RECONNECTS_MAX = 3;
const RECONNECT_DELAY_MS = 500;
/** This key is set in localStorage once this origin has received the language from the agent. */
const LANGUAGE_CHOSEN_KEY = 'rockpool-window-language';

export async function startWindow(show: (state: PageState) => void): Promise<void> {
  const end = (reason: Parameters<typeof NoAgent>[0]['reason']) =>
    show({ kind: 'opening', screen: <NoAgent reason={reason} /> });
  const interrupted = { ok: false, error: pageError(t, 'interrupted') } as const;
  const askAgent = (async (...asked: unknown[]) =>
    // A call is rejected only if the connection has ended.
    (await connection?.client.call('ask', asked).catch(() => undefined)) ??
    interrupted) as AskAgent;
  const api = new WindowRockpool(askAgent, {
    interrupted,
    notHere: { ok: false, error: pageError(t, 'notHere') },
  });
  let connection: AgentConnection | undefined;
  let isRemoved = false;
  const update = () => {
    api.update(connection?.client);
    const view = connection?.client.view();
    isRemoved ||= view?.server.isDeviceUnknown === true || view?.me?.isRemoved === true;
  };
  const admission = initialCredentials();
  connection = admission && (await connectToAgent(admission, update));
  if (connection === undefined) return end(admission?.proof ? 'stopped' : 'refused');
  const { welcome } = connection;
  if (welcome.protocol !== TAB_PROTOCOL) return end('otherVersion');
  if (welcome.isFirstStart) {
    const { startFirst } = await import('./start-first.tsx');
    return (await startFirst(connection, show)) ? undefined : end('stopped');
  }
  const storage = new AgentValues(welcome.values, () => dispatchEvent(new Event('storage')));
  storage.connect(connection.client);
  setPageStorage(storage);
  setPublicOrigin(welcome.origin);
  await keepLanguage(storage);
  // The view is already available here, because the agent sends its view before any answer.
  update();
  followLinks(api, welcome);
  let isSignedOut = false;
  const signOut = async () => {
    const asked = await askAgent('signOut', {});
    if (!asked.ok) throw new Error(asked.error.message);
    isSignedOut = true;
    return 'reloading' as const;
  };
  show({ kind: 'ready', services: { ...servicesOf(api), askAgent, startAnew: signOut } });
  while (connection !== undefined) {
    let remainingTries =
      (await connection.closed) === AGENT_STOPPED_CLOSE_CODE ? 0 : RECONNECTS_MAX;
    connection = undefined;
    update();
    while (connection === undefined && remainingTries-- > 0) {
      await new Promise((resolve) => setTimeout(resolve, RECONNECT_DELAY_MS));
      connection = await connectToAgent(welcome, update);
    }
    if (connection !== undefined) storage.connect(connection.client);
    update();
  }
  if (isSignedOut) return end('signedOut');
  end(isRemoved ? 'removed' : 'stopped');
}

function servicesOf({ rockpool }: WindowRockpool): Omit<AppServices, 'startAnew'> {
  return {
    rockpool,
    blobs: agentBlobs(),
    runsEngine: false,
    seenPools: () => [],
    isBorrowed: false,
    isStartedAnew: false,
  };
}

/**
 * Syncs the chosen language with the agent's storage. The page reads its language from localStorage, which is empty
 * after each start of the agent.
 */
async function keepLanguage(storage: PageStorage): Promise<void> {
  if (localStorage.getItem(LANGUAGE_CHOSEN_KEY) !== null) {
    return storage.setItem(LANGUAGE_CHOICE, chosenLanguage());
  }
  localStorage.setItem(LANGUAGE_CHOSEN_KEY, 'yes');
  const kept = storage.getItem(LANGUAGE_CHOICE);
  if (kept && chooseLanguage(kept)) await loadLanguage();
}

/**
 * Opens the link that was given to `rockpool open`. Links in messages also open in this window if they lead to an
 * invite, a pool or a message on these servers.
 */
function followLinks(api: WindowRockpool, { fragment }: Welcome): void {
  if (fragment?.startsWith('/')) places.replace(placeOf(`#${fragment}`));
  else if (fragment !== undefined) api.arrive(fragment);
  addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    if (link?.origin !== publicOrigin() || link.dataset['webClient'] !== undefined) return;
    const isPlace = link.hash.startsWith('#/');
    if (isPlace) goTo(placeOf(link.hash));
    if (isPlace || api.arrive(link.hash.slice(1))) event.preventDefault();
  });
}
