// Sends files to a nearby machine, and receives files from a nearby machine, on behalf of a window.

import type { NearbyQuestion, NearbyRequests, OnProgress } from '@rockpool/client-core/window';
import { array, map } from '@rockpool/protocol';
import { downloadsDirectory } from '@rockpool/system/downloads';
import { cancellation, type WindowTask, windowTask } from '../../agent/as-command.ts';
import { chosenPath, keepChosen } from '../../agent/chosen-paths.ts';
import type { Caller } from '../../agent/control-server.ts';
import { anyId, flag, noInput, type RequestContext, request } from '../../agent/request.ts';
import { pageFunction, windowRequests } from '../../agent/window-requests.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { advertise, type FoundReceiver, findNearby } from './discovery.ts';
import { itemOf } from './nearby-send.ts';
import { prepareDirectory } from './nearby-task.ts';
import { OPEN_PORT, startReceiver } from './receiver.ts';
import { sendNearby } from './send-nearby.ts';

const FILES_MAX = 10_000;

type Confirm = (question: NearbyQuestion) => unknown;

const handOver = { confirm: pageFunction<Confirm>(), onProgress: pageFunction<OnProgress>() };

/** Stores the receivers that were found for each window. A page can reach no other address through the agent. */
const found = new WeakMap<Caller, Map<string, FoundReceiver>>();
const running = new WeakMap<Caller, AbortController>();

export const WINDOW_NEARBY = windowRequests<NearbyRequests>({
  nearbyOwn: request(map({}, { isOn: flag }), async ({ isOn }, { nearby }) => {
    const change = isOn === undefined ? {} : { directory: isOn ? await downloads() : null };
    const { name, directory } = await nearby.answer(change);
    return { name, isOn: directory !== undefined };
  }),
  nearbyFind: request(noInput, async (_, { caller, gone }) => {
    const all = (await findNearby(gone)).map((it) => [`${it.address}:${it.port}`, it] as const);
    found.set(caller, new Map(all));
    return all.map(([id, { name, isOpen }]) => ({ id, name, isOpen }));
  }),
  nearbySend: request(
    map({ to: anyId, ids: array(anyId, FILES_MAX), ...handOver }),
    async ({ to, ids, confirm, onProgress }, context) => {
      const receiver = found.get(context.caller)?.get(to);
      if (receiver === undefined) throw new AgentError('NEARBY_NOBODY');
      const task = begin(context, onProgress);
      const paths = ids.map((id) => chosenPath(context.caller, id));
      const items = [];
      for (const path of paths) items.push(await itemOf({ path, location: path }));
      await sendNearby(receiver, {
        ...{ items, signal: task.signal, self: context.nearby.self() },
        confirm: ({ name, digits }, over) => answerOf(confirm({ name, digits }), over),
        onProgress: ({ size }, bytes) => task.onProgress(bytes, size),
        onSaved() {},
      }).catch((error) => Promise.reject(task.signal.aborted ? task.signal.reason : error));
    },
  ),
  nearbyReceive: request(map(handOver), async ({ confirm, onProgress }, context) => {
    const path = await receive(context, begin(context, onProgress), confirm);
    return path === undefined ? undefined : keepChosen(context.caller, path);
  }),
  nearbyCancel: request(noInput, (_, { caller }) => running.get(caller)?.abort(cancellation())),
});

/** Starts a transfer and cancels the window's previous transfer, because a window has only one transfer at a time. */
function begin({ caller, clock, gone }: RequestContext, onProgress: OnProgress): WindowTask {
  const cancelled = new AbortController();
  running.get(caller)?.abort(cancellation());
  running.set(caller, cancelled);
  return windowTask({ clock, gone: AbortSignal.any([gone, cancelled.signal]) }, onProgress);
}

/** Receives from one sender, and resolves to the path of the last saved item. */
async function receive({ nearby }: RequestContext, task: WindowTask, confirm: Confirm) {
  const [self, done] = [nearby.self(), Promise.withResolvers<void>()];
  let lastPath: string | undefined;
  const { port, close } = await startReceiver({
    ...{ self, directory: await downloads(), usualPort: OPEN_PORT },
    strangers: {
      onStranger: ({ name, digits }) =>
        void Promise.resolve(confirm({ name, digits })).catch(done.reject),
      confirm: ({ name, digits }, { first, count, size }, over) =>
        answerOf(confirm({ name, digits, offer: { first, count, size } }), over),
      onGuessing: () => done.reject(new AgentError('NEARBY_GUESSING')),
    },
    onProgress: ({ size }, bytes) => task.onProgress(bytes, size),
    onSaved(_item, path) {
      lastPath = path;
    },
    onEnd: (_from, { error }) => (error === undefined ? done.resolve() : done.reject(error)),
  });
  const withdraw = advertise({ name: self.name, port, isOpen: true }, nearby.watchNetwork);
  const abort = () => done.reject(task.signal.reason);
  task.signal.addEventListener('abort', abort);
  if (task.signal.aborted) abort();
  await done.promise.finally(withdraw).finally(close);
  return lastPath;
}

/**
 * Resolves to true only if the window agrees. A window that has closed, or that does not answer before `over` aborts,
 * counts as declining.
 */
function answerOf(answer: unknown, over: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    over.addEventListener('abort', () => resolve(false));
    Promise.resolve(answer).then(
      (value) => resolve(value === true),
      () => resolve(false),
    );
  });
}

async function downloads(): Promise<string> {
  const directory = await downloadsDirectory(process.env);
  await prepareDirectory(directory);
  return directory;
}
