// Measures how long nobody can join after a whole node was killed: at that moment people sign in on new devices through the
// other nodes, which needs a commit in the group of each account.
import { addDevice, createPeople, openSocket } from '../identity/rockpool-sign-in.ts';
import { percentile } from '../raft/percentile.ts';
import { ThreeNodes } from '../signal/three-nodes.ts';

/** So many that some of their groups have lost the leader. */
const PEOPLE_PER_KILL = 16;
/** Fewer than the devices that an account may have. */
const KILLS_PER_PERSON = 25;

/** Of the times from a kill until the last of the new devices is authenticated. Each kill hits the node that has run longest. */
export async function joinGapP99Ms(directory: string, kills: number): Promise<number> {
  const nodes = await ThreeNodes.start(directory);
  try {
    const people = await createPeople(nodes, PEOPLE_PER_KILL * Math.ceil(kills / KILLS_PER_PERSON));
    const gapsMs: number[] = [];
    for (let kill = 0; kill < kills; kill += 1) {
      await nodes.startStopped();
      const first = PEOPLE_PER_KILL * Math.floor(kill / KILLS_PER_PERSON);
      const killedMs = performance.now();
      await nodes.kill(kill % nodes.ports.length);
      const joins = people.slice(first, first + PEOPLE_PER_KILL).map(async (person, at) => {
        const socket = await openSocket(nodes, kill + 1 + (at % 2));
        await socket.authenticate(person.ref, await addDevice(socket, person));
        socket.terminate();
      });
      await Promise.all(joins);
      gapsMs.push(performance.now() - killedMs);
    }
    return percentile(gapsMs, 0.99);
  } finally {
    await nodes.stop();
  }
}
