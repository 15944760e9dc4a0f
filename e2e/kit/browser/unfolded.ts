import type { Locator } from 'playwright-core';

/**
 * Opens the "Advanced" under which a control is, and returns the control. It must be found by its label or text, because
 * roles leave out what is folded.
 */
export async function unfolded(control: Locator): Promise<Locator> {
  await control.waitFor({ state: 'attached' });
  const summary = control.locator('xpath=ancestor::details[not(@open)][1]/summary');
  if ((await summary.count()) > 0) await summary.click();
  return control;
}
