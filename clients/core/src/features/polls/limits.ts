// The limits of polls.

export const QUESTION_CHARACTERS_MAX = 300;
export const OPTION_CHARACTERS_MAX = 100;
export const OPTIONS_MIN = 2;
export const OPTIONS_MAX = 12;
/**
 * This many of one person's newest votes in a poll are kept, so that votes cast after the closing do not displace the
 * valid vote.
 */
export const VOTES_KEPT = 16;
