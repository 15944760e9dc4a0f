// Devices that have met show the same, and a running view equals the view after a restart.

import { personOf } from '../steps.ts';
import type { Act, Facts, Message } from './facts.ts';
import {
  hasExpired,
  isContested,
  isExpiring,
  mayBeForked,
  mayBeWithheld,
  mayLackEdit,
  mayLackMailboxKey,
  removalsAfter,
} from './limits.ts';
import { find, type Screen, type Screens, type Shown } from './screen.ts';
import { type Property, Violation } from './violation.ts';

type Described = readonly (readonly [who: string, what: unknown])[];

/** With `apart`, the devices of a person have not exchanged their drafts and read marks. */
export function checkSame(facts: Facts, screens: Screens, how?: 'apart'): void {
  const all = [...screens];
  // Rulings need a connection, and only its author gives a new device the key of a whisper. So
  // of those who were removed, only the messages to everybody must be the same, and what the remover had about them.
  const messages = new Map([...facts.messages.values()].map((it) => [it.written, it]));
  const mayStayApart = (act: Act) => {
    if (how !== 'apart') return false;
    const message = messages.get(act);
    if (message === undefined) return isContested(facts, act);
    return message.readers !== undefined && removalsAfter(facts, act).length > 0;
  };
  const isSettled = (act: Act) => !mayBeForked(facts, act) && !mayStayApart(act);
  const compare = (subject: string, among: typeof all, describe: (screen: Screen) => unknown) =>
    checkEqual(
      'same',
      subject,
      among.map(([device, screen]) => [device, describe(screen)]),
    );
  const ofOnePerson = (among: typeof all) =>
    how === 'apart' ? [] : Map.groupBy(among, ([it]) => personOf(it)).values();

  compare('the members', all, ({ members }) => members);
  for (const own of ofOnePerson(all)) compare('the draft', own, ({ draft }) => draft);
  const hasSameRules = facts.settings.every(isSettled);
  if (hasSameRules) compare('the settings', all, settingsOf);
  for (const message of facts.messages.values()) {
    const { label, acts } = message;
    const isDue = ([, { keptDays }]: (typeof all)[number]) =>
      isExpiring(facts, message, keptDays) ||
      (!hasSameRules && hasExpired(facts, message, keptDays));
    if (!acts.every(isSettled) || all.some(isDue)) continue;
    const among = all.filter(([device, screen]) => {
      const needsKey = how === 'apart' && find(screen, label) === undefined;
      if (needsKey && mayLackMailboxKey(facts, message, personOf(device))) return false;
      return mustAgree(facts, message, device, screen);
    });
    compare(label, among, (screen) => marksOf(withSureEdits(facts, find(screen, label))));
    // A whispered file comes only from the devices of its author.
    const hasSource = among.some(([device, screen]) => {
      const mayServe = message.readers === undefined || personOf(device) === message.author;
      return mayServe && find(screen, label)?.hasContent;
    });
    const withSpace = among.filter(([device]) => !facts.device(device).isShortOfSpace);
    if (hasSource)
      compare(`the content of ${label}`, withSpace, (it) => find(it, label)?.hasContent);
    if (message.isNote) continue;
    for (const own of ofOnePerson(among)) {
      compare(`whether ${label} is unread`, own, (screen) => find(screen, label)?.isUnread);
    }
  }
}

/** Only the newest edit makes a message unconfirmed. An earlier one that the remover lacked waits for its ruling unmarked. */
function withSureEdits(facts: Facts, shown: Shown | undefined): Shown | undefined {
  const isSure = (edit: string) => {
    const act = facts.texts.get(edit)?.act;
    return edit === shown?.edits.at(-1) || act === undefined || !isContested(facts, act);
  };
  return shown && { ...shown, edits: shown.edits.filter(isSure) };
}

function mustAgree(facts: Facts, message: Message, device: string, screen: Screen): boolean {
  const person = personOf(device);
  if (message.readers?.includes(person) === false) return false;
  if (mayBeWithheld(facts, message, person) || mayLackEdit(facts, message, person)) return false;
  const shown = find(screen, message.label);
  // What the remover lacked counts only where it was before the removal, until somebody rules on it.
  if (shown !== undefined) return !shown.isUnconfirmed;
  return !message.deletions.some((deletion) => isContested(facts, deletion));
}

export function checkRestart(facts: Facts, device: string, before: Screen, after: Screen): void {
  const compare = (subject: string, describe: (screen: Screen) => unknown) =>
    checkEqual('restart', subject, [
      [`${device} running`, describe(before)],
      [`${device} restarted`, describe(after)],
    ]);
  compare('the members', ({ members }) => members);
  compare('the draft', ({ draft }) => draft);
  compare('the settings', settingsOf);
  for (const label of facts.messages.keys()) {
    compare(label, (screen) => {
      const shown = find(screen, label);
      const { isUnread, isUnconfirmed, hasContent } = shown ?? {};
      return shown && { ...marksOf(shown), isUnread, isUnconfirmed, hasContent };
    });
  }
  compare('the order', ({ messages }) => messages.map(({ label }) => label));
  compare('the number of deleted messages', ({ deletedIds }) => deletedIds.length);
}

function settingsOf({ keptDays, history, picture }: Screen) {
  return { keptDays, history, picture };
}

function marksOf(shown: Shown | undefined) {
  return shown && { edits: shown.edits, reactions: shown.reactions, isPinned: shown.isPinned };
}

function checkEqual(property: Property, subject: string, described: Described): void {
  const texts = described.map(([who, what]) => [who, JSON.stringify(what) ?? 'nothing'] as const);
  if (texts.every(([, text]) => text === texts[0]?.[1])) return;
  const lines = texts.map(([who, text]) => `\n  ${who}: ${text}`);
  throw new Violation(property, `${subject}:${lines.join('')}`);
}
