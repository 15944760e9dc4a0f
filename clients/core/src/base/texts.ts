// Declares the texts that several layers need.

import { textsOf } from './text/wording.ts';

export const say = textsOf({
  freeSpace: 'Free some space.',
  'clockAhead.remedy': 'Set it right, so that others get your messages.',
  'clockAhead.minute': 'The clock of this device is 1 minute ahead.',
  'clockAhead.minutes': 'The clock of this device is {count} minutes ahead.',
  'clockAhead.hours': 'The clock of this device is {count} hours ahead.',
  'clockAhead.days': 'The clock of this device is {count} days ahead.',
  'clockBehind.remedy': 'Set it right, so that you get the messages of others.',
  'clockBehind.minute': 'The clock of this device is 1 minute behind.',
  'clockBehind.minutes': 'The clock of this device is {count} minutes behind.',
  'clockBehind.hours': 'The clock of this device is {count} hours behind.',
  'clockBehind.days': 'The clock of this device is {count} days behind.',
});

export const FREE_SPACE = say('freeSpace');
