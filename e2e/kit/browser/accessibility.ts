// Checks a page with axe: the rules of WCAG 2.2 AA that can be checked automatically, and axe's best practices.
import { readFileSync } from 'node:fs';
import type Axe from 'axe-core';
import type { Page } from 'playwright-core';

const TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

const AXE_FILE = new URL(import.meta.resolve('axe-core/axe.min.js'));

/** The web client has no frames, so only the page itself gets axe. */
export async function accessibilityFaults(page: Page): Promise<string[]> {
  await loadAxe(page);
  return page.evaluate(findViolations, TAGS);
}

/** Also names what axe leaves undecided: text that something covers, or that has the very colour of its background. */
export async function contrastFaults(page: Page, selector: string): Promise<string[]> {
  await loadAxe(page);
  return page.evaluate(async (within) => {
    const axe: typeof Axe = Reflect.get(window, 'axe');
    // Colours may still be on their way from the other theme.
    for (const it of document.getAnimations()) if (it instanceof CSSTransition) it.finish();
    const { violations, incomplete } = await axe.run(within, { runOnly: ['color-contrast'] });
    return [...violations, ...incomplete].flatMap(({ nodes }) =>
      nodes.map(({ html, any }) => `${any[0]?.message}: ${html}`),
    );
  }, selector);
}

async function loadAxe(page: Page): Promise<void> {
  if (!(await page.evaluate(() => 'axe' in window)))
    await page.evaluate(readFileSync(AXE_FILE, 'utf8'));
}

/** Runs in the page. Returns only the faults, because axe's whole result takes long to transfer. */
async function findViolations(tags: string[]): Promise<string[]> {
  const axe: typeof Axe = Reflect.get(window, 'axe');
  // A dialog that still fades in has too little contrast.
  for (const dialog of document.querySelectorAll('dialog')) {
    for (const animation of dialog.getAnimations()) animation.finish();
  }
  const { violations } = await axe.run({ runOnly: tags, resultTypes: ['violations'] });
  return violations.flatMap(({ id, help, nodes }) =>
    nodes.map((node) => `${id}: ${help}: ${node.target.join(' ')}`),
  );
}
