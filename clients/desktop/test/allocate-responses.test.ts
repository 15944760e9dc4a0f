import t from 'tap';
import { AllocateResponses } from '../src/platform/adapters/allocate-responses.ts';

const message = (type: string, rest: string) =>
  Buffer.from(`${type}${rest.padEnd(36, '0')}`, 'hex');
const UNSIGNED = message('0003', '01');
const SIGNED = message('0003', '02');
const ERROR = message('0113', '03');
const SUCCESS = message('0103', '04');

t.test('only the first error response to a retransmitted request is accepted', async (t) => {
  const responses = new AllocateResponses();
  for (let copy = 0; copy < 3; copy += 1) responses.onSent(Buffer.from(UNSIGNED));
  t.equal(responses.accepts(ERROR), true);
  responses.onSent(SIGNED);
  t.equal(responses.accepts(ERROR), false);
  t.equal(responses.accepts(SUCCESS), true);
  t.equal(responses.accepts(ERROR), false, 'also if it arrives late');
  t.equal(responses.accepts(ERROR), true, 'the next error concerns the signed request');
});

t.test('an error for wrong credentials and other datagrams are accepted', async (t) => {
  const responses = new AllocateResponses();
  responses.onSent(UNSIGNED);
  t.equal(responses.accepts(ERROR), true);
  responses.onSent(SIGNED);
  responses.onSent(Buffer.from(SIGNED));
  t.equal(responses.accepts(ERROR), true);
  for (const other of [Buffer.alloc(0), Buffer.of(1), message('4000', 'aa')]) {
    responses.onSent(other);
    t.equal(responses.accepts(other), true);
  }
});
