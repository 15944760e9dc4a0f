// The photos in the picture of README.md. They are drawn here, so that nobody else has rights to them.
import type { Browser } from 'playwright-core';

const SIZE = { width: 900, height: 900 };
const HORIZON = 56;

interface Seascape {
  /** Colours from the top to the horizon, and from there to the bottom. */
  readonly sky: readonly string[];
  readonly sea: readonly string[];
  readonly land: string;
  readonly sun: { readonly x: number; readonly y: number };
  /** SVG in a square of 100 units. */
  readonly subject: string;
}

const ROWERS = [-15, -5, 5, 15].map(
  (x) => `<circle cx="${x + 1.6}" cy="-8.6" r="1.6"/>
    <path d="M${x} -1l1.2 -4.6" stroke-width="2.8"/><path d="M${x} -3l-9 9" stroke-width=".7"/>`,
);
const FOUR = `<g transform="translate(50 76)" fill="#1d1b33" stroke="#1d1b33" stroke-linecap="round" stroke-width="0">
  <path d="M-38 -1.4h76q-8 3.6 -38 3.6t-38 -3.6z"/>${ROWERS.join('')}</g>`;
const LIGHTHOUSE = `<path d="M38 74q8 -12 20 -13t42 -2v21q-40 1 -62 -6z" fill="#35505a"/>
  <path d="M63 62l2.5 -34h7l2.5 34z" fill="#fff"/>
  <path d="M63.6 54l.5 -7h9.8l.5 7zM64.6 40l.5 -7h7.8l.5 7zM64.5 22l4.5 -5l4.5 5z" fill="#d9482f"/>
  <path d="M66 22h6v5h-6z" fill="#ffe9a8"/><path d="M64 27h10v1.5h-10z" fill="#26363f"/>`;

const SEASCAPES: readonly Seascape[] = [
  {
    sky: ['#4b4a8f', '#e2788a', '#ffd08a'],
    sea: ['#f5a97f', '#8a5a8c', '#37376b'],
    land: '#4a3566',
    sun: { x: 50, y: 42 },
    subject: FOUR,
  },
  {
    sky: ['#3d8fd1', '#8cc8ec', '#eaf5f5'],
    sea: ['#6dbfd0', '#2385a6', '#145a7c'],
    land: '#4f8591',
    sun: { x: 22, y: 18 },
    subject: LIGHTHOUSE,
  },
];

/** Resolves to JPEG files. */
export async function drawSeascapes(browser: Browser): Promise<Buffer[]> {
  const page = await browser.newPage({ viewport: SIZE });
  const photos: Buffer[] = [];
  for (const seascape of SEASCAPES) {
    await page.setContent(`<body style="margin: 0">${svgOf(seascape)}`);
    photos.push(await page.screenshot({ type: 'jpeg', quality: 95 }));
  }
  await page.close();
  return photos;
}

function svgOf({ sky, sea, land, sun, subject }: Seascape): string {
  const glitter = Array.from({ length: 16 }, (_, row) => {
    const width = 9 + row + 5 * Math.sin(row * 2.4);
    const x = sun.x - width / 2 + 3 * Math.sin(row * 1.7);
    const y = HORIZON + 1.5 + row * (1.4 + row / 14);
    return `<path d="M${x} ${y}h${width}" opacity="${0.7 - row / 26}"/>`;
  });
  return `<svg viewBox="0 0 100 100" style="display: block">
    ${gradient('sky', sky)}${gradient('sea', sea)}
    <rect width="100" height="${HORIZON}" fill="url(#sky)"/>
    <g fill="#fff8e0"><circle cx="${sun.x}" cy="${sun.y}" r="14" style="filter: blur(6px)" opacity=".7"/>
      <circle cx="${sun.x}" cy="${sun.y}" r="6"/></g>
    <g fill="${land}"><path d="M0 42q12 -6 24 3t30 6t46 -8V${HORIZON}H0z" opacity=".4"/>
      <path d="M0 48q14 -3 36 8H0zM100 49q-16 0 -32 7h32z" opacity=".8"/></g>
    <rect y="${HORIZON}" width="100" height="${100 - HORIZON}" fill="url(#sea)"/>
    <g stroke="#fff8e0" stroke-width=".6" stroke-linecap="round">${glitter.join('')}</g>
    ${subject}</svg>`;
}

function gradient(id: string, colours: readonly string[]): string {
  const stops = colours.map(
    (colour, at) => `<stop offset="${at / (colours.length - 1)}" stop-color="${colour}"/>`,
  );
  return `<linearGradient id="${id}" x2="0" y2="1">${stops.join('')}</linearGradient>`;
}
