// A short version of the journey `chaos` that does not need root: processes are killed and paused, but no routes are blocked.
import t from 'tap';
import { loopback } from '../kit/chaos/loopback.ts';
import { PROCESS_FAULTS } from '../kit/chaos/nemesis.ts';
import { runChaos } from '../kit/chaos/run-chaos.ts';

t.test('histories are linearizable while nodes are killed and paused', async (t) => {
  const seed = Number(process.env['TEST_SEED'] ?? Date.now()) % 1_000_000;
  // The run is longer than the longest pause between faults, so that it has at least one fault.
  const lines: string[] = [];
  const report = (line: string): void => void lines.push(line);
  await runChaos({
    network: loopback,
    size: 3,
    faults: PROCESS_FAULTS,
    minutes: 0.09,
    seed,
    report,
  });
  const last = lines.at(-1) ?? '';
  t.comment(`seed ${seed}: ${last}`);
  t.match(last, /[1-9]\d* operations/);
  t.match(last, /(kill|killMost|killAll|pause|pauseMost) [1-9]/);
});
