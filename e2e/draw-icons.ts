// Draws the PNG icons of the web client from its icon.svg. Run `npx node e2e/draw-icons.ts` after changing that file.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openBrowser } from './kit/browser/browser.ts';

const PUBLIC = join(import.meta.dirname, '..', 'clients', 'web', 'public');
const GROUND = 'html { background: #0f766e }';
const ICONS = [
  { name: 'icon-192', size: 192, style: '' },
  { name: 'icon-512', size: 512, style: '' },
  // Systems cut these to their own shape; only a circle of 80 % is sure to stay.
  { name: 'icon-maskable', size: 512, style: `${GROUND} svg { scale: 0.7 }` },
  { name: 'icon-apple', size: 180, style: `${GROUND} svg { scale: 0.9 }` },
  // For notifications. Android uses only its transparency.
  { name: 'icon-badge', size: 96, style: 'rect { display: none }' },
];

const svg = await readFile(join(PUBLIC, 'icon.svg'), 'utf8');
const browser = await openBrowser();
for (const { name, size, style } of ICONS) {
  const page = await browser.newPage({ viewport: { width: size, height: size } });
  await page.setContent(`<style>body { margin: 0 } svg { display: block } ${style}</style>${svg}`);
  await page.screenshot({ path: join(PUBLIC, `${name}.png`), omitBackground: true });
}
await browser.close();
