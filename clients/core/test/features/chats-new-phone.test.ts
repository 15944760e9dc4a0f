import t from 'tap';
import { chatsOf, open, write } from '../../testing/chats.ts';
import { userOf } from '../../testing/conversation.ts';
import { Club } from '../../testing/losses/club.ts';

t.test('[CHAT-9] a new phone joins no chat before it knows whom its person blocks', async (t) => {
  const club = new Club();
  const [ada, ben, cy] = [club.device(), club.device(), club.device()];
  // Only the old phone can tell the new one of the block.
  await club.found({ Ada: ada, Ben: ben, Cy: cy }, { hasBackup: true, isRestorable: false });
  const benId = await club.visit(ben, userOf);
  await club.visit(cy, (it) => it.succeeds(it.rockpool.ignore(club.poolId, benId, 'blocked')));
  const phone = club.device(cy.authenticator);
  const cyId = await club.visit(phone, userOf);
  for (const place of [ada, ben])
    await club.visit(place, (it) => open(it, cyId).then(() => write(it, 'Hello')));
  const partners = () => club.visit(phone, (it) => chatsOf(it).map(({ name }) => name));
  t.same(await partners(), []);
  t.same(await club.visit(cy, partners), ['Ada']);
});
