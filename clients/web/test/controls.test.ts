// Uses controls without a browser. React's server renderer keeps the state of hooks while a component draws itself again.

import type { EventPlan, MemberView, PoolView } from '@rockpool/client-core';
import { clockAt, DAY_MS, dayOf } from '@rockpool/client-core/events';
import { createElement, isValidElement, type ReactNode, useState } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import t from 'tap';
import type { AppServices } from '../src/platform/services.ts';
import type * as Controls from './control-modules.ts';
import { importFromPage } from './page-modules.ts';

const {
  RetentionField: KeptField,
  RuleFields,
  ServicesContext,
  Silence,
  Voting,
} = await importFromPage<typeof Controls>('../test/control-modules.ts');

type Draw = (isFirst: boolean) => ReactNode;

function Twice({ draw }: { readonly draw: Draw }) {
  const [isFirst, setFirst] = useState(true);
  if (isFirst) setFirst(false);
  return draw(isFirst);
}

/** Draws twice with the same state, and returns the second markup. */
function drawnTwice(draw: Draw): string {
  const value = { rockpool: {} } as AppServices;
  const twice = createElement(Twice, { draw });
  return renderToStaticMarkup(createElement(ServicesContext, { value }, twice));
}

/** The props of each element that has the prop `name`. */
function propsWith<Props extends object>(node: ReactNode, name: keyof Props): Props[] {
  if (Array.isArray(node)) return node.flatMap((it) => propsWith<Props>(it, name));
  if (!isValidElement<Props & { children?: ReactNode }>(node)) return [];
  return name in node.props ? [node.props] : propsWith<Props>(node.props.children, name);
}

function wordsIn(node: ReactNode): string {
  if (Array.isArray(node)) return node.map(wordsIn).join(' ');
  if (isValidElement<{ children?: ReactNode }>(node)) return wordsIn(node.props.children);
  return typeof node === 'string' ? node : '';
}

t.test('a double tap keeps a vote, and a later tap takes it back', async (t) => {
  const votes: (readonly number[])[] = [];
  const vote = async (places: readonly number[]) => {
    votes.push(places);
    return { ok: true, value: undefined } as const;
  };
  const options = ['Yes', 'No'].map((text) => ({ text, voters: [], isMine: false }));
  const state = { isMultiple: false, isClosed: false, mayClose: false, voterCount: 0 };
  const poll = { question: 'Soup?', options, ...state };
  let card: ReactNode;
  drawnTwice(() => {
    card = Voting({ poll, vote, tabIndex: 0 });
    return card;
  });
  type Option = { choose(place: number, isOn: boolean, timeMs: number): void };
  const [option] = propsWith<Option>(card, 'choose');
  option?.choose(0, true, 1_000);
  option?.choose(0, false, 1_200);
  t.same(votes, [[0]]);
  option?.choose(1, true, 1_300);
  option?.choose(1, false, 2_000);
  t.same(votes, [[0], [1], []]);
});

t.test('the button that has just silenced a member takes no second tap', async (t) => {
  const member = { userId: 'ben', name: 'Ben', role: 'member' } as MemberView;
  const button = (before: string[], after: string[]) =>
    drawnTwice((isFirst) => {
      const rules = { silenced: isFirst ? before : after };
      const pool = { members: [member], rules } as unknown as PoolView;
      return Silence({ pool, member, onOutcomes() {}, onClose() {} });
    });
  t.match(button([], ['ben']), 'aria-busy="true"');
  t.match(button(['ben'], ['ben']), 'aria-busy="false"');
});

t.test('the question before a time limit names the events that would lose dates', async (t) => {
  const day = (days: number) => dayOf(clockAt(Date.now() + days * DAY_MS));
  const entry = (title: string, more: Partial<EventPlan>, state = {}) => {
    const plan = { title, start: day(2), zone: 'UTC', ...more };
    const event = { plan, firstDay: plan.start, changes: {}, isCancelled: false, ...state };
    return { timeMs: Date.now(), event };
  };
  const weekly = (days: number) => ({ repeat: 'weekly', until: day(days) }) as const;
  const events = [
    entry('Season', weekly(60)),
    entry('Course', weekly(20)),
    entry('Regatta', { start: day(40) }),
    entry('Postponed', weekly(20), { changes: { [day(9)]: { start: day(40) } } }),
    entry('Soup', {}),
    entry('Dropped', weekly(60), { isCancelled: true }),
  ];
  const question = (days: number) =>
    drawnTwice((isFirst) => {
      const fields = RuleFields({ pool: { events } as unknown as PoolView });
      const [props] = propsWith<Parameters<typeof KeptField>[0]>(fields, 'days');
      const field = props && KeptField(props);
      if (isFirst)
        propsWith<{ onChoose(days: number): void }>(field, 'onChoose')[0]?.onChoose(days);
      // The icons cannot be drawn here, because Node gives them the React of the test runner.
      return wordsIn(field);
    });
  const titlesIn = (markup: string) =>
    events.map(({ event }) => event.plan.title).filter((title) => markup.includes(title));
  t.same(titlesIn(question(30)), ['Season', 'Regatta', 'Postponed']);
  t.match(question(90), 'This cannot be undone.');
  t.notMatch(question(90), 'would lose dates');
});
