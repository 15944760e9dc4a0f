// Opens each scene of the gallery in the pseudo-language, and presses each button once, so that it also reaches dialogs
// that no list names.
import type { BrowserTest } from '../journey.ts';
import type { GalleryVisit } from './gallery.ts';
import { findOverflow, findUnmirrored, findUntranslated, useButtons } from './language-checks.ts';

/** Accented, a third longer than English, and from right to left. */
const PSEUDO_LANGUAGE = 'ar-XB';
const PRESSES_IN_A_ROW_MAX = 5;

export class PseudoLanguageTour {
  readonly #test: BrowserTest;
  readonly #visit: GalleryVisit;
  readonly #pressed = new Set<string>();
  /** Where each was seen first. */
  readonly #faults = new Map<string, string>();
  readonly #dialogs = new Set<string>();

  private constructor(test: BrowserTest, visit: GalleryVisit) {
    this.#test = test;
    this.#visit = visit;
  }

  static async begin(test: BrowserTest, visit: GalleryVisit): Promise<PseudoLanguageTour> {
    // Some buttons store something that changes the next scene, and some reload the page.
    await visit.page.addInitScript('localStorage.clear()');
    // The tour presses only buttons.
    await visit.page.addInitScript(
      `new MutationObserver(() => {
        for (const it of document.querySelectorAll('details.advanced')) it.open = true;
      }).observe(document, { childList: true, subtree: true })`,
    );
    await visit.page.addInitScript(
      `navigation.addEventListener('navigate', (event) => {
        if (event.navigationType === 'reload') event.preventDefault();
      })`,
    );
    return new PseudoLanguageTour(test, visit);
  }

  get faults(): string[] {
    return [...this.#faults].map(([fault, place]) => `${place}: ${fault}`);
  }

  /** Number of different titles of dialogs so far. */
  get dialogCount(): number {
    return this.#dialogs.size;
  }

  /** Checks the screen after these buttons of a scene, and all screens behind buttons that were not pressed yet. */
  async explore(scene: string, path: readonly string[] = []): Promise<void> {
    await this.#exploreFrom(scene, path, () => this.#open(scene, path));
  }

  /** Each screen is a step, because one scene may lead to hundreds. */
  async #exploreFrom(scene: string, path: readonly string[], reach: () => Promise<void>) {
    const place = [scene, ...path].join(' > ');
    await this.#test.step(place, () => reach().then(() => this.#check(place)));
    if (path.length === PRESSES_IN_A_ROW_MAX) return;
    const names = await this.#buttons();
    const fresh = names.filter((name) => {
      // Buttons that begin alike differ in a name, as in "Remove Mia’s phone".
      const kind = name.split(' ').slice(0, 3).join(' ');
      return !this.#pressed.has(kind) && this.#pressed.add(kind);
    });
    for (const name of fresh) {
      await this.#exploreFrom(scene, [...path, name], async () => {
        if (!(await this.#returnsTo(names))) await this.#open(scene, path);
        await this.#press(name);
      });
    }
  }

  async #open(scene: string, path: readonly string[]): Promise<void> {
    await this.#visit.show(`${scene}&language=${PSEUDO_LANGUAGE}`);
    await this.#visit.settle();
    for (const name of path) await this.#press(name);
  }

  /** Whether these buttons are still there, or behind a dialog. That saves loading the scene again. */
  async #returnsTo(names: readonly string[]): Promise<boolean> {
    const isThere = async () => (await this.#buttons()).join() === names.join();
    if (await isThere()) return true;
    await this.#visit.page.keyboard.press('Escape');
    await this.#visit.settle();
    return isThere();
  }

  async #buttons(): Promise<string[]> {
    return (await this.#visit.page.evaluate(useButtons, undefined)) ?? [];
  }

  async #press(name: string): Promise<void> {
    const { page } = this.#visit;
    await page.waitForFunction(useButtons, name).catch(async (cause) => {
      const others = (await this.#buttons()).join(', ');
      throw new Error(`${page.url()} has no button "${name}", but: ${others}`, { cause });
    });
    await this.#visit.settle();
  }

  async #check(place: string): Promise<void> {
    const { page } = this.#visit;
    const faults = [
      ...(await page.evaluate(findUntranslated)),
      ...(await page.evaluate(findOverflow)),
      ...(await page.evaluate(findUnmirrored)),
      ...(await this.#visit.quickFaults()),
    ];
    for (const fault of faults) this.#faults.set(fault, this.#faults.get(fault) ?? place);
    const titles = await page.locator('dialog[open] h2').allTextContents();
    for (const title of titles) this.#dialogs.add(title);
  }
}
