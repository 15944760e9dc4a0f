// Lists the actions that take too much work, or whose work grows with data that they do not need. The worst come first.
import type { Spread } from '../harness/spread.ts';

const WORK_MAX_MS = 100;
/** Smaller differences are noise. */
const GROWTH = { factor: 2, ms: 30 };
/** These need all messages, files or paths, so only their work at the usual size counts. */
const NEEDS_ALL =
  /^command\.(export|import|import-chat|files list)$|\.folders (share|wait|scan|join|get|changes)$|\.search( everything)?$/;

type Figures = Readonly<Record<string, Pick<Spread, 'median'>>>;

/** Only figures with a dot in their name are CPU times of actions. */
export function gapsOf(usual: Figures, tenfold: Figures) {
  const actions = Object.keys(usual).filter((name) => name.includes('.'));
  const gaps = actions.flatMap((name) => {
    const [usualMs, tenfoldMs] = [usual[name]?.median ?? 0, tenfold[name]?.median ?? 0];
    const needsAll = NEEDS_ALL.test(name);
    const workMs = needsAll ? usualMs : Math.max(usualMs, tenfoldMs);
    const grows = !needsAll && tenfoldMs > Math.max(GROWTH.factor * usualMs, usualMs + GROWTH.ms);
    return workMs > WORK_MAX_MS || grows ? { name, usualMs, tenfoldMs, workMs, grows } : [];
  });
  return { actions: actions.length, gaps: gaps.sort((a, b) => b.workMs - a.workMs) };
}

export function gapsInWords(usual: Figures, tenfold: Figures): string {
  const { actions, gaps } = gapsOf(usual, tenfold);
  const cell = (ms: number) => ms.toFixed(0).padStart(8);
  return [
    `${gaps.length} of ${actions} actions have a gap. CPU milliseconds:`,
    '   usual tenfold',
    ...gaps.map(
      (it) => `${cell(it.usualMs)}${cell(it.tenfoldMs)}  ${it.name}${it.grows ? ' (grows)' : ''}`,
    ),
  ].join('\n');
}
