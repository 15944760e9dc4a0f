// A club of twelve takes every default for half a year. `--pairs 25` tells only the first part and those with these numbers.
import { PushServiceStub } from '@rockpool/protocol/testing';
import { journey, runOnServers, tags } from '../kit/journey.ts';
import { options } from '../kit/options.ts';
import { Calendar } from '../kit/season/calendar.ts';
import { gatherClub } from '../kit/season/club.ts';
import {
  joinOverThreeDays,
  talk,
  talkPrivately,
  useManyDevices,
} from '../kit/season/first-weeks.ts';
import {
  keepMinutes,
  loseAndLeave,
  outlastServers,
  restForMonths,
  restoreBackup,
} from '../kit/season/later-months.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';

const PARTS = [
  ['people join by one link while the founder is away', joinOverThreeDays],
  ['a correction, photos, a video, a voice message and a poll', talk],
  ['a private chat, a call and a block', talkPrivately],
  ['a laptop, 50 conversations and a full phone', useManyDevices],
  ['a phone is lost, one member leaves and one is removed', loseAndLeave],
  ['four quiet months', restForMonths],
  ['the minutes lie in a shared folder', keepMinutes],
  ['a node dies, and a snapshot is put back', outlastServers],
  ['the disks are lost, and a backup is restored', restoreBackup],
] as const;

journey(
  'a club on phones that are locked after each act takes every default for half a year',
  tags({ tier: 'nightly' }),
  async ({ directory, running }) => {
    const calendar = running.use(await Calendar.in(directory));
    const stub = running.adopt(await PushServiceStub.start(), (it) => it.close());
    const env = { ROCKPOOL_PUSH_SERVICES: stub.origin, NODE_OPTIONS: calendar.nodeOptions };
    const cluster = await RunningCluster.start({ env });
    await runOnServers(cluster, async (test) => {
      const club = await gatherClub(test, directory, { origin: cluster.origin, stub, calendar });
      for (const number of `1${options.pairs ?? '23456789'}`) {
        const part = PARTS[Number(number) - 1];
        if (part === undefined) throw new Error(`the story has no part ${number}`);
        await journey.step(`${number}. ${part[0]}`, () => part[1](club));
      }
    });
  },
);
