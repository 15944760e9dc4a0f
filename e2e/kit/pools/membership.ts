// What members change with the page: roles, invites, and who belongs to the pool.
import type { Person } from '../person.ts';

/** `choice`: a button of the dialog that opens beside the member. */
export async function changeMember(owner: Person, member: string, choice: string): Promise<void> {
  await owner.press(`Change the membership of ${member}`);
  await owner.press(choice);
  const last = choice === 'Remove from this pool' ? 'Remove' : choice;
  if (last !== choice) await owner.press(last);
  await owner.button(last).waitFor({ state: 'detached' });
}

/** Resolves to a link for this number of people, one of those that the dialog offers. */
export async function inviteGroup(owner: Person, people: number): Promise<string> {
  const { page } = owner;
  await owner.press('Invite');
  await page.getByRole('combobox', { name: 'For how many' }).selectOption(String(people));
  await owner.press(`Make a link for ${people} people`);
  await page
    .getByText(new RegExp(`^For ${people} people, until .* Whoever has the link`))
    .waitFor();
  const link = await page.getByRole('textbox', { name: 'Invite link' }).inputValue();
  await page.keyboard.press('Escape');
  return link;
}

/** Withdraws all invites that can still be used. */
export async function withdrawInvites(owner: Person): Promise<void> {
  await owner.press('Invite');
  // The dialog may make a link first.
  await owner.page.getByRole('textbox', { name: 'Invite link' }).waitFor();
  const buttons = owner.button('Withdraw');
  await buttons.first().waitFor();
  for (let open = await buttons.count(); open > 0; open--) {
    await buttons.first().click();
    await buttons.nth(open - 1).waitFor({ state: 'detached' });
  }
  await owner.page.keyboard.press('Escape');
}
