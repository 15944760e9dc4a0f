// The limits of polls.

export const QUESTION_CHARACTERS_MAX = 300;
export const OPTION_CHARACTERS_MAX = 100;
export const OPTIONS_MIN = 2;
export const OPTIONS_MAX = 12;
/**
 * A person's newest votes in a poll are remembered up to this number. One is not enough, because a vote cast after the
 * poll has closed must not displace the last valid one.
 */
export const VOTES_KEPT = 16;
