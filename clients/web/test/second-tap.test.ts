import t from 'tap';
import { isStraySecondTap, type Tap } from '../src/ui/second-tap.ts';

const first: Tap = { control: {}, name: 'Send', x: 300, y: 600, timeMs: 0, clicks: undefined };
const second = { ...first, control: {}, name: 'Record', x: 305, timeMs: 150 };

const CASES: Record<string, [Tap, isStray: boolean]> = {
  'a second tap on another control': [second, true],
  'one on the same element under another name': [{ ...second, control: first.control }, true],
  'a double click': [{ ...second, clicks: 2 }, true],
  'a second tap on the same control': [{ ...first, timeMs: 150 }, false],
  'a later tap': [{ ...second, timeMs: 600 }, false],
  'a tap elsewhere': [{ ...second, x: 200 }, false],
  'a first click': [{ ...second, clicks: 1 }, false],
  'a double click on a word': [{ ...second, control: undefined, clicks: 2 }, false],
};

for (const [name, [tap, isStray]] of Object.entries(CASES))
  t.test(`${name} ${isStray ? 'is ignored' : 'counts'}`, async (t) => {
    t.equal(isStraySecondTap(first, tap), isStray);
  });
