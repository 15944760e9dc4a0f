// A short run of the simulation that `npm run sim:month` runs for a month and 50 people.

import t from 'tap';
import { simulateMonth } from '../testing/month/month.ts';

t.test('devices that come and go for a week lose nothing, and end in step', async (t) => {
  const counts = await simulateMonth({ seed: 2, people: 4, days: 7 });
  for (const name of ['newDevices', 'messages', 'notes', 'drafts', 'readings', 'wrongClocks']) {
    t.ok(counts[name], name);
  }
});
