// Implements `rockpool nearby list` and `rockpool nearby send`.

import { isIP } from 'node:net';
import { type CommandContext, UsageError } from '@rockpool/cli';
import { foldText } from '@rockpool/client-core';
import { expandWildcards } from '@rockpool/system/paths';
import { checkedText } from '../../agent/agent-requests.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { sourceOfOriginal } from '../../platform/originals/read-original.ts';
import { plainLine } from '../../platform/plain-text.ts';
import {
  findFilesToSend,
  type ItemToSend,
  openFileToSend,
} from '../../platform/sending/file-to-send.ts';
import { skippedMessages } from '../../platform/sending/list-folder.ts';
import { type FoundReceiver, findNearby } from './discovery.ts';
import { type NearbyOptions, NearbyTask, parseAddress, spacedDigits } from './nearby-task.ts';
import { type Sending, sendNearby } from './send-nearby.ts';

const foundInWords = ({ name, address, port, isOpen }: FoundReceiver) =>
  plainLine(`${name} (${address}:${port})${isOpen ? '' : ', only from its own person'}`);

export function list(context: CommandContext, options: NearbyOptions): Promise<number> {
  return NearbyTask.run(context, options, async (task) => {
    const all = await findNearby(task.signal);
    for (const found of all) task.tell({ event: 'found', ...found }, foundInWords(found), 'result');
    if (all.length === 0)
      task.line.printMessage(
        'Nobody receives here. Run `rockpool nearby receive` on the other machine. If the network blocks discovery, see --listen and --to.',
      );
  });
}

export function send(context: CommandContext, options: NearbyOptions, paths: readonly string[]) {
  if (paths.length === 0 && !options.text)
    throw new UsageError('rockpool nearby send takes files or folders, or --text TEXT');
  return NearbyTask.run(context, options, async (task) => {
    const { signal } = task;
    const items = options.text ? [textItem(options.text)] : [];
    for (const found of await findFilesToSend(expandWildcards(paths), { ...context, signal })) {
      items.push(await itemOf(found));
      tellOfSkipped(task, found, options);
    }
    const to =
      parseAddress(options.to ?? '') ?? chooseReceiver(await findNearby(signal), options.to);
    await sendNearby(to, {
      ...{ items, signal, self: await task.self(), onProgress: task.showProgress },
      async confirm({ name, digits }, over) {
        task.tell(
          { event: 'digits', to: name, digits },
          `${name} should show ${spacedDigits(digits)}.`,
        );
        const isSame = await task.confirm('Does it show the same digits?', over);
        if (isSame) task.line.printMessage('Waiting for the other side to accept.');
        return isSame;
      },
      onSaved({ kind, name, size }, other) {
        const words = `${other.name} has ${kind === 'text' ? 'the text' : name}.`;
        task.tell(
          { event: 'delivered', kind, name, size, to: other.name, isOwn: other.isOwn },
          words,
        );
      },
    });
  });
}

function tellOfSkipped(task: NearbyTask, { path, folder }: ItemToSend, { json }: NearbyOptions) {
  const skipped = folder?.skipped ?? [];
  if (json) for (const each of skipped) task.tell({ event: 'skipped', file: path, ...each }, '');
  else for (const words of skippedMessages(path, skipped)) task.line.printMessage(plainLine(words));
}

function textItem(text: string): Sending['items'][number] {
  const bytes = new TextEncoder().encode(checkedText(text));
  return { kind: 'text', name: 'text.txt', size: bytes.length, read: async () => bytes };
}

export async function itemOf(found: ItemToSend): Promise<Sending['items'][number]> {
  if (found.isPipe)
    throw new AgentError('SEND_UNREADABLE', `${found.path} is a pipe; save it as a file first.`);
  if (found.folder !== undefined) {
    const { original, name } = found.folder;
    return { ...sourceOfOriginal(original, name), name, kind: 'folder' };
  }
  const { original, name, isNameDecoded, close } = await openFileToSend(found);
  await close();
  return { ...sourceOfOriginal(original, name), kind: 'file', isNameDecoded };
}

/**
 * Chooses a receiver by its address or whole name, or else by a prefix of its name. If both the agent and a command
 * receive on one machine, they count as one choice.
 */
export function chooseReceiver(all: readonly FoundReceiver[], typed = ''): FoundReceiver {
  const wanted = foldText(typed.trim());
  const begun = all.filter(({ name }) => foldText(name).startsWith(wanted));
  const whole = isIP(wanted)
    ? all.filter(({ address }) => address === wanted)
    : begun.filter(({ name }) => foldText(name) === wanted);
  // An address is never matched against names, because anybody can use an address as a name.
  const matching = whole.length > 0 || isIP(wanted) ? whole : begun;
  const chosen = matching.find(({ isOpen }) => isOpen) ?? matching[0];
  const listed = (found: readonly FoundReceiver[]) =>
    `Found: ${found.slice(0, 8).map(foundInWords).join('; ')}.`;
  if (chosen === undefined)
    throw new AgentError('NEARBY_NOBODY', all.length > 0 ? listed(all) : '');
  if (matching.every(({ address }) => address === chosen.address)) return chosen;
  throw new AgentError('NEARBY_SEVERAL', listed(matching));
}
