// What a page needs on a phone, beyond the rules of WCAG.
import type { BrowserContextOptions, Page } from 'playwright-core';

export const PHONE = {
  viewport: { width: 360, height: 740 },
  isMobile: true,
  hasTouch: true,
} as const satisfies BrowserContextOptions;

/** Controls that are too small for a finger, and fields on which Safari would zoom in. */
export function touchFaults(page: Page): Promise<string[]> {
  return page.evaluate(async () => {
    const [TARGET_PX, TEXT_PX] = [44, 16];
    await Promise.allSettled(document.getAnimations().map(({ finished }) => finished));
    const top = document.querySelector('dialog[open]') ?? document;
    const controls = top.querySelectorAll<HTMLElement>('button, input, select, textarea, summary');
    return [...controls].flatMap((control) => {
      if (!control.checkVisibility({ visibilityProperty: true })) return [];
      const name = control.ariaLabel ?? (control.textContent || control.outerHTML);
      const isBox = control instanceof HTMLInputElement && /checkbox|radio/.test(control.type);
      const { offsetWidth, offsetHeight } = (isBox && control.labels?.[0]) || control;
      if (Math.min(offsetWidth, offsetHeight) < TARGET_PX) {
        return `${name} has ${offsetWidth} × ${offsetHeight} px`;
      }
      const isField = !isBox && control.matches('input, select, textarea');
      const { fontSize } = getComputedStyle(control);
      return isField && Number.parseFloat(fontSize) < TEXT_PX
        ? `${name} has text of ${fontSize}`
        : [];
    });
  });
}

/** Returns a function that tells whether the page keeps the screen on. Headless browsers have no screen. */
export async function watchWakeLock(
  page: Page,
): Promise<() => Promise<{ asked: number; held: number }>> {
  await page.addInitScript(() => {
    const counts = { asked: 0, held: 0 };
    const request = async () => {
      counts.asked += 1;
      counts.held += 1;
      return { release: async () => void counts.held-- };
    };
    Object.defineProperty(navigator, 'wakeLock', { value: { request, counts } });
  });
  return () => page.evaluate(() => Reflect.get(navigator.wakeLock, 'counts'));
}

/** Does what Safari does for its keyboard: the page keeps its size, and only this part of it is visible. */
export function coverAllBut(
  page: Page,
  area: { offsetTop: number; height: number },
): Promise<void> {
  return page.evaluate((visible) => {
    for (const [name, value] of Object.entries(visible)) {
      Object.defineProperty(visualViewport, name, { value, configurable: true });
    }
    visualViewport?.dispatchEvent(new Event('resize'));
  }, area);
}
