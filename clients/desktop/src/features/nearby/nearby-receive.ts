// Implements `rockpool nearby receive`, which waits for a sender on the local network and saves what arrives.

import { type CommandContext, UsageError } from '@rockpool/cli';
import { bytesInWords, countInWords } from '@rockpool/client-core';
import { hostSystem } from '@rockpool/system/host-system';
import { watchAddresses } from '../../platform/adapters/addresses.ts';
import { systemClock } from '../../platform/adapters/clock.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { plainLine, truncate, withoutControls } from '../../platform/plain-text.ts';
import { advertise, ownAddresses } from './discovery.ts';
import {
  type NearbyOptions,
  NearbyTask,
  parseAddress,
  prepareDirectory,
  spacedDigits,
} from './nearby-task.ts';
import { type Offer, OPEN_PORT, type Receiving, startReceiver } from './receiver.ts';

const NAME_COLUMNS_MAX = 80;

export function receive(context: CommandContext, options: NearbyOptions): Promise<number> {
  const at = options.listen === undefined ? undefined : parseAddress(options.listen);
  if (options.listen !== undefined && at === undefined)
    throw new UsageError('--listen takes an address and a port, such as 0.0.0.0:4000');
  return NearbyTask.run(context, options, async (task) => {
    const directory = options.into ?? '.';
    await prepareDirectory(directory);
    const [self, done] = [await task.self(), Promise.withResolvers<void>()];
    task.signal.throwIfAborted();
    task.signal.addEventListener('abort', () => done.reject(task.signal.reason));
    const { port, close } = await startReceiver({
      ...{ self, directory, host: at?.address, port: at?.port, usualPort: OPEN_PORT },
      ...reports(task, () => done.reject(new AgentError('NEARBY_GUESSING'))),
      onEnd(from, { isAccepted, error }) {
        const failure = failureOf(error);
        // A sender who was declined must not end the wait for the expected sender.
        const goesOn = options.follow || !isAccepted;
        if (error === undefined) return options.follow ? undefined : done.resolve();
        if (failure === undefined || !goesOn) return done.reject(error);
        const words = `${from.name}: ${failure.message} Waiting for the next sender.`;
        task.tell({ event: 'ended', from: from.name, ...failure }, words);
      },
    });
    const watch = (changed: () => void) => watchAddresses(systemClock, hostSystem, changed);
    const withdraw = at ? undefined : advertise({ name: self.name, port, isOpen: true }, watch);
    const words = `Waiting as ${self.name}, on port ${port}. On the other machine, run: rockpool nearby send FILE${at ? ` --to ${addressToType(at.address)}:${port}` : ''}`;
    task.tell({ event: 'waiting', name: self.name, port }, words);
    await done.promise.finally(withdraw).finally(close);
  });
}

function addressToType(listened: string): string {
  if (listened === '0.0.0.0' || listened === '::') return ownAddresses()[0] ?? 'ADDRESS';
  return listened.includes(':') ? `[${listened}]` : listened;
}

function reports(
  task: NearbyTask,
  onGuessing: () => void,
): Omit<Receiving, 'self' | 'directory' | 'onEnd'> {
  return {
    strangers: {
      onGuessing,
      onStranger({ name, digits }) {
        const words = `${name} wants to send something, and should show ${spacedDigits(digits)}.`;
        task.tell({ event: 'digits', from: name, digits }, words);
      },
      confirm({ name, digits }, offer, over) {
        task.tell({ event: 'offer', from: name, ...offer }, `They offer ${offerInWords(offer)}.`);
        return task.confirm(`Do they see ${spacedDigits(digits)}, and do you want it?`, over);
      },
    },
    onProgress: task.showProgress,
    onText: (text, { name: from, isOwn }) =>
      task.tell({ event: 'text', text, from, isOwn }, withoutControls(text), 'result'),
    onSaved: ({ kind, size }, path, { name: from, isOwn }) =>
      task.tell({ event: 'saved', kind, size, path, from, isOwn }, plainLine(path), 'result'),
  };
}

function offerInWords({ kind, first, count, size }: Offer): string {
  const what =
    kind === 'text' ? 'a text' : `the ${kind} ${truncate(plainLine(first), NAME_COLUMNS_MAX)}`;
  const more = count > 1 ? ` and ${countInWords(count - 1, 'more item', 'more items')}` : '';
  return `${what}${more}, ${bytesInWords(size)}`;
}
