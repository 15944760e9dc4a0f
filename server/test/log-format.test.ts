import t from 'tap';
import { createApp } from '../src/http/create-app.ts';
import { readConfig } from '../src/index.ts';

function logged(format: string, log: (app: ReturnType<typeof createApp>) => void): string[] {
  const read = readConfig({ ROCKPOOL_HOST: 'a.example', ROCKPOOL_LOG_FORMAT: format }, {});
  if (!read.ok) throw new Error(read.problems.join());
  const lines: string[] = [];
  log(createApp(read.config, (line) => void lines.push(line)));
  return lines;
}

t.test('JSON lines have what those of released nodes had, and an ISO time', async (t) => {
  const beforeMs = Date.now();
  const [line = ''] = logged('json', ({ log }) => log.warn({ node: '2' }, 'a peer is away'));
  const { time, timestamp, ...others } = JSON.parse(line);
  t.match(others, { level: 40, pid: process.pid, hostname: String, node: '2', msg: /away/ });
  t.ok(beforeMs <= time && time <= Date.now());
  t.equal(timestamp, new Date(time).toISOString());
});

t.test('text has one line for each entry, whatever is in it', async (t) => {
  const lines = logged('Text', ({ log }) => {
    log.info(
      { node: '2', address: '10.0.0.2:7400', peer: { id: 'x' }, missing: null },
      'connected',
    );
    log.error({ err: new Error('first\nsecond') }, 'a command failed');
    log.warn({ reason: 'a "b" = c', empty: '' }, 'two\nlines\u001b[2J\u202e');
    log.fatal('the end');
  });
  const time = String.raw`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z`;
  const expected = [
    String.raw` INFO  connected node=2 address=10\.0\.0\.2:7400 peer=\{"id":"x"\} missing=null\n$`,
    String.raw` ERROR a command failed err=\{"type":"Error","message":"first\\nsecond",.*\n$`,
    String.raw` WARN  two\\nlines\\u\{1b\}\[2J\\u\{202e\} reason="a \\"b\\" = c" empty=""\n$`,
    String.raw` FATAL the end\n$`,
  ];
  t.equal(lines.length, expected.length);
  for (const [i, pattern] of expected.entries()) t.match(lines[i], new RegExp(time + pattern));
});
