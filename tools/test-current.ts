// Under `npm test`, test files get this module in place of tap, so that each has a root test of its own.
import type { Test } from 'tap';

let current: Test;

export function setCurrent(test: Test): void {
  current = test;
}

export { current as default };
