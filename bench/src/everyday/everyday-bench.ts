// Times what a member does with commands, the library and the page, at a usual size and at ten times that.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Bench, Contestant, Sample } from '../harness/bench.ts';
import { missingBrowser } from '../transfer/measured-browser.ts';
import { timeCommands } from './commands.ts';
import { gapsInWords } from './gaps.ts';
import { timeLibrary } from './library.ts';
import { FILES, timeFiles } from './many-files.ts';
import { type Member, makeMember, USUAL } from './member.ts';
import { unpack } from './packed.ts';
import { timePage } from './page.ts';
import { timeStart } from './start.ts';

/** The parts that need a member, by the name that --parts takes. A figure `KIND.ACTION` is CPU milliseconds, and can be a gap. */
const PARTS: Readonly<Record<string, (member: Member) => Promise<Sample>>> = {
  start: timeStart,
  page: timePage,
  library: timeLibrary,
  commands: timeCommands,
};

let directory: string | undefined;
let hasFiles = false;

export const everydayBench: Bench = {
  name: 'everyday',
  summary: 'times the commands, library calls and page actions of a member, and lists the gaps',
  missingRequirement: missingBrowser,
  async contestants(_, { seed, parts: names, packed } = { seed: 1 }) {
    const known = [...Object.keys(PARTS), 'files'];
    const chosen = names?.split(',') ?? known;
    if (!chosen.every((it) => known.includes(it)))
      throw new Error(`--parts takes ${known.join(', ')}`);
    const parts = chosen.flatMap((name) => PARTS[name] ?? []);
    hasFiles = chosen.includes('files');
    const hasPage = parts.includes(timePage);
    if (parts.length > 0) directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
    const root = directory && unpack(directory, packed);
    const timeMember = async (scale: number): Promise<Sample> => {
      if (root === undefined) return {};
      await using running = new AsyncDisposableStack();
      const [member, sample] = [await makeMember(running, { root, scale, seed, hasPage }), {}];
      for (const part of parts) Object.assign(sample, await part(member));
      return sample;
    };
    const contestant = (key: keyof typeof FILES, scale: number): Contestant => ({
      key,
      description: `seed ${seed}: ${Object.entries(USUAL)
        .map(([name, count]) => `${scale * count} ${name}`)
        .join(', ')}; a pool of ${FILES[key]} old files`,
      measure: async () => ({
        ...(await timeMember(scale)),
        ...(hasFiles && (await timeFiles(FILES[key], seed))),
      }),
    });
    return [contestant('usual', 1), contestant('ours', 10)];
  },
  async cleanUp() {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  },
  defaultRounds: 1,
  conclusion: ({ usual = {}, ours = {} }) => gapsInWords(usual, ours),
  get ratios() {
    const actions = hasFiles ? ['open', 'send'] : [];
    return actions.map((it) => ({
      key: `${it}WithManyFiles`,
      figure: `files.${it}`,
      peer: 'usual',
    }));
  },
};
