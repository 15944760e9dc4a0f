// A page's drafts, outbox and forms, without a browser.

import type { ActionResult, MemberView, PoolView, Rockpool } from '@rockpool/client-core';
import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { setPageStorage } from '../src/platform/adapters/borrowed-computer.ts';
import { type Draft, Drafts } from '../src/shell/composer/draft.ts';
import { type Outbox, SendQueue } from '../src/shell/composer/outbox.ts';
import type { TextContent } from '../src/shell/composer/unsent-texts.ts';
import { type Sender, SenderContext, useSendFromForm } from '../src/shell/composer/use-outbox.ts';
import { useSending } from '../src/shell/composer/use-sending.ts';

export const members = [
  { userId: 'me', name: 'Mia', role: 'member', isMe: true },
  { userId: 'ann', name: 'Ann', role: 'member' },
  { userId: 'zoe', name: 'Zoe', role: 'owner' },
] as unknown as MemberView[];
export const pool = {
  id: 'pool',
  role: 'member',
  members,
  entries: [],
  ignored: {},
} as unknown as PoolView;

export function newStorage() {
  // The person has chosen a size for photos, so the composer does not ask what screen this is.
  const values = new Map([['rockpool-photo-size', 'original']]);
  const storage = {
    keys: () => values.keys(),
    getItem: (key: string) => values.get(key) ?? null,
    setItem: (key: string, value: string) => void values.set(key, value),
    removeItem: (key: string) => void values.delete(key),
  };
  setPageStorage(storage);
  return storage;
}

/** Returns a function that gives the draft as it is now. */
export function newDraft() {
  const drafts = new Drafts(newStorage());
  return () => drafts.of('me', 'pool', () => {});
}

/** An outbox over an engine whose calls the test answers. */
export function newOutbox() {
  type Call = { name: string; args: unknown[] } & PromiseWithResolvers<ActionResult<unknown>>;
  const calls = new TransformStream<Call, Call>();
  const [writer, reader] = [calls.writable.getWriter(), calls.readable.getReader()];
  const action =
    (name: string) =>
    (...args: unknown[]) => {
      const answer = Promise.withResolvers<ActionResult<unknown>>();
      void writer.write({ name, args, ...answer });
      return answer.promise;
    };
  const names = [
    'sendText',
    'offerFile',
    'sendPoll',
    'sendEvent',
    'forward',
    'editText',
    'retract',
  ];
  const engine = Object.fromEntries(names.map((name) => [name, action(name)]));
  const queue = new SendQueue(engine as unknown as Rockpool);
  return {
    outbox: () => queue.outbox(),
    nextCall: async () => (await reader.read()).value!,
    changed: () => new Promise<void>((resolve) => queue.items.subscribe(resolve)),
  };
}

function Composer(props: { pool: PoolView; draft: Draft; outbox: Outbox }) {
  useSending(props.pool, props.draft, props.outbox).send();
  return null;
}

export function pressSend(draft: Draft, outbox: Outbox, where = pool): void {
  renderToStaticMarkup(createElement(Composer, { pool: where, draft, outbox }));
}

function Form(props: { pool: PoolView; content: TextContent }) {
  useSendFromForm(props.pool, 'public')(props.content, () => {});
  return null;
}

export function submitForm(
  value: Sender & { readonly pool: PoolView },
  content: TextContent,
): void {
  const form = createElement(Form, { pool: value.pool, content });
  renderToStaticMarkup(createElement(SenderContext, { value }, form));
}
