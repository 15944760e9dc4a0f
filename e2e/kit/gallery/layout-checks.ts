// Faults of the web client's layout that no accessibility rule finds.
import type { GalleryVisit } from './gallery.ts';

const LOW_WINDOWS = [
  { width: 1440, height: 700 },
  { width: 360, height: 740 },
  { width: 360, height: 640 },
  { width: 844, height: 390 },
  // 1440 × 900 at 200 % zoom.
  { width: 720, height: 450 },
];

/** With many pools and three transfers, everything in the pool list can be scrolled to and is not covered. */
export async function poolListFaults(visit: GalleryVisit): Promise<string[]> {
  const { page } = visit;
  const faults: string[] = [];
  for (const size of LOW_WINDOWS) {
    await page.setViewportSize(size);
    await visit.show('busy');
    const allPools = page.getByRole('button', { name: 'All pools' });
    if (await allPools.isVisible()) await allPools.click();
    await page.getByRole('button', { name: 'New pool' }).waitFor();
    const found = [...(await visit.faults()), ...(await page.evaluate(coveredParts))];
    faults.push(...found.map((fault) => `${size.width} × ${size.height}: ${fault}`));
  }
  return faults;
}

/** Runs in the page. */
function coveredParts(): string[] {
  const parts = [...document.querySelectorAll('.pool-rail button, .transfers li')];
  if (parts.length < 10) return [`the pool list has only ${parts.length} parts`];
  return parts.flatMap((part) => {
    part.scrollIntoView({ block: 'nearest' });
    const { left, width, top, bottom } = part.getBoundingClientRect();
    const isSeen = [top + 2, bottom - 2].every((y) =>
      part.contains(document.elementFromPoint(left + width / 2, y)),
    );
    return isSeen ? [] : [`"${part.textContent}" is covered`];
  });
}

/** Links in messages have a colour of the theme, not the browser's. */
export async function linkFaults(visit: GalleryVisit): Promise<string[]> {
  await visit.show('hidden');
  const links = visit.page.getByRole('list', { name: 'Messages' }).getByRole('link');
  await links.first().waitFor();
  return links.evaluateAll((elements) =>
    elements.flatMap((link) => {
      const { color } = getComputedStyle(link);
      link.style.color = 'LinkText';
      return getComputedStyle(link).color === color ? [`${link.textContent} is ${color}`] : [];
    }),
  );
}

/** The button that leads to new messages has one line. */
export async function newMessagesFaults(visit: GalleryVisit): Promise<string[]> {
  const { page } = visit;
  await visit.show('long');
  const newest = page.getByRole('list', { name: 'Messages' }).getByText('Message number 10000 of');
  await newest.waitFor();
  await page.getByRole('region', { name: 'Conversation' }).hover();
  await page.mouse.wheel(0, -3_000);
  await newest.waitFor({ state: 'detached' });
  await visit.changeTo('long-more');
  const words = page.getByRole('button', { name: '2 new messages' }).getByText('2 new messages');
  const lines = await words.evaluate((element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    return range.getClientRects().length;
  });
  return lines === 1 ? [] : [`"2 new messages" has ${lines} lines`];
}
