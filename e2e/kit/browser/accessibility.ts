// Checks a page with axe: the rules of WCAG 2.2 AA that can be checked automatically, and axe's best practices.
import { readFileSync } from 'node:fs';
import type Axe from 'axe-core';
import type { Page } from 'playwright-core';

const TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

const AXE_FILE = new URL(import.meta.resolve('axe-core/axe.min.js'));

/** The web client has no frames, so only the page itself gets axe. */
export async function accessibilityFaults(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in window)))
    await page.evaluate(readFileSync(AXE_FILE, 'utf8'));
  return page.evaluate(findViolations, TAGS);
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
