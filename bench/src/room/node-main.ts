// One node with a pool of two members, who approve each app that asks.
import { appAnswerAddress, decodeAppRequest, decodeProgramPass } from '@rockpool/protocol/app';
import { World } from '../../../clients/room/test/kit.ts';
import { serveCalls } from '../harness/serve-calls.ts';

const starting = World.start(1, { ROCKPOOL_APP_ORIGINS: process.argv[2] }).then(async (world) => ({
  world,
  members: [world.owner, (await world.admit()).person],
}));
let approved = 0;

serveCalls({
  address: async () => (await starting).world.address(),
  /** The members take turns. The result is the address to which the approval sends the page. */
  async approve(fragment) {
    const { world, members } = await starting;
    const request = decodeAppRequest(fragment);
    if (!request.ok) throw new Error(request.detail);
    const { origin, key } = request.value;
    const made = decodeProgramPass(world.pass(members[approved++ % 2], { origin, key }).line);
    if (!made.ok) throw new Error(made.detail);
    return appAnswerAddress(request.value, made.value.grant);
  },
  stop: async () => void (await (await starting).world.stop()),
});
