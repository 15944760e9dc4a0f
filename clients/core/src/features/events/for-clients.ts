// Exports what a client needs to show and edit events without loading the engine.

export { type LineWords, lineInWords, parseEventLine, startInWords } from './event-line.ts';
export { DATES_LISTED, NOTES_BYTES_MAX, PLACE_BYTES_MAX, TITLE_BYTES_MAX } from './limits.ts';
export {
  areValidTimes,
  cleanPlan,
  lastDayOf,
  losesDates,
  movedTo,
  nextWeek,
  overMsOf,
  plannedSlots,
  restOf,
  untilAfterMove,
} from './schedule.ts';
export {
  clockAt,
  clockMs,
  DAY_MS,
  dayOf,
  isDay,
  isValidLocalTime,
  localTimeIn,
  offsetMs,
  timeMsOf,
} from './zones.ts';
