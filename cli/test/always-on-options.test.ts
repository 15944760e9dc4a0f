import t from 'tap';
import { parseDiskLimit, readAlwaysOn } from '../src/always-on-options.ts';

t.test('a disk limit is read as people type it', async (t) => {
  const sizes = {
    20000000000: [
      '20GB',
      '20 gb',
      ' 20G ',
      '20 gigabytes',
      '20 gigs',
      '20,000 MB',
      '20\u00a0GB',
      '20000000000 B',
    ],
    1500000000: ['1.5GB', '1,5 GB', '1 500 MB', '1,500M', '.0015TB'],
    2147483648: ['2GiB', '2Gi', '2 gibibytes', '2048 MiB'],
    Infinity: ['none', 'Unlimited'],
  };
  for (const [bytes, forms] of Object.entries(sizes)) {
    for (const form of forms) t.equal(parseDiskLimit(form), Number(bytes), form);
  }
  for (const form of [
    '',
    '20',
    'GB',
    '-1GB',
    '0GB',
    '5 KB',
    '1.2.3GB',
    '1e3GB',
    '20 GB more',
    '99999999TB',
  ]) {
    t.equal(parseDiskLimit(form), undefined, form);
  }
});

t.test('options win over variables, and a wrong value is named', async (t) => {
  const env = {
    ROCKPOOL_ALWAYS_ON: 'On',
    ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY: 'yes',
    ROCKPOOL_AGENT_DISK_LIMIT: '1GB',
  };
  t.strictSame(readAlwaysOn({}, env), {
    isAlwaysOn: true,
    isForEverybody: true,
    diskLimitBytes: 1e9,
  });
  t.strictSame(readAlwaysOn({ 'no-always-on': true, 'disk-limit': '2GB' }, env), {
    isAlwaysOn: false,
    isForEverybody: false,
    diskLimitBytes: 2e9,
  });
  t.strictSame(readAlwaysOn({}, {}), {
    isAlwaysOn: undefined,
    isForEverybody: false,
    diskLimitBytes: undefined,
  });
  t.throws(() => readAlwaysOn({ 'disk-limit': '20' }, {}), /--disk-limit takes a size/);
  t.throws(() => readAlwaysOn({}, { ROCKPOOL_ALWAYS_ON: 'maybe' }), /must be yes or no/);
  t.throws(() => readAlwaysOn({ 'always-on': true, 'no-always-on': true }, {}), /contradicts/);
});
