// The limits and timings of broadcasts. The limits of frames are in protocol/src/limits.ts.

/** The source combines the chunks of this interval into one packet, because each packet costs a signature. */
export const PACKET_PAUSE_MS = 40;
/** A broadcast with `isFilm` uses this longer interval, because its listeners tolerate more delay. */
export const FILM_PACKET_PAUSE_MS = 100;
/** Picture packets are small, because sound cannot overtake a packet that is being sent. */
export const PICTURE_PACKET_BYTES = 8 * 1024;
/** A source with no sound to send sends an empty packet after this time, so that listeners can tell a pause from a failure. */
export const EMPTY_PACKET_MS = 200;
/** A listener checks its parent and sends an acknowledgement this often. Without a parent, it seeks one this often. */
export const CHECK_MS = 200;
/** A listener that got no packet for this long seeks another parent. */
export const SILENCE_MS = 500;
/** After the first offer, a listener waits this long for further offers. */
export const OFFER_WAIT_MS = 60;
/** A listener gives up on a new parent that sends nothing within this time plus two round trips. */
export const JOIN_WAIT_MS = 800;
/** A listener that has a parent searches for a better parent this often. */
export const PARENT_SEEK_PAUSE_MS = 5_000;
/** A listener that has been cut off for longer than PARENT_SEEK_PAUSE_MS seeks a parent only this often. */
export const SEEK_SLOW_MS = 1_000;
/** A listener moves to another parent that is this far ahead of it and has room for another child. */
export const BEHIND_MS = 1_000;
/** A listener that loses more than this share of the packets moves to a parent that loses fewer. */
export const LOSS_PERCENT_MAX = 5;
/** A listener that misses more than this share of the pictures searches for a parent that has more of them. */
export const THINNED_PERCENT_MAX = 20;
/** If a listener's own connection seems too slow for the video, it tries another parent at most once in this time. */
export const THINNED_MOVE_PAUSE_MS = 60_000;
/** A listener that gets none of the source's pictures for this long counts them all as missed. */
export const NO_PICTURE_MS = 3_000;
/** A listener that plays less than this share of the sound is reported as having gaps. */
export const SOUND_PERCENT_MIN = 98;
/** Packet loss is measured over a window of this length. */
export const LOSS_WINDOW_MS = 5_000;
/** A listener keeps this many connections to devices that could replace its parent. */
export const SPARE_PARENTS = 2;
/** A listener closes its connection to a spare parent that has made no offer for this long. */
export const SPARE_PARENT_WAIT_MS = 12_000;

/** A child that has sent no acknowledgement for this long plus a round trip is replaced if another device joins. */
export const CHILD_SILENCE_MS = 800;
/** A child that has sent no acknowledgement for this long is dropped, even if no other device wants to join. */
export const CHILD_GONE_MS = 5_000;
/** One device may become the child of the same parent at most this many times a minute. */
export const JOINS_PER_MINUTE_MAX = 12;
/** A child that is this far behind gets neither pictures nor sound. */
export const CHILD_LAG_MS = 2_000;
/** Sound and messages wait about this long behind the pictures that are already queued on a connection. */
export const CONNECTION_QUEUE_MS = 150;
/** The shortest round trip to a child is measured anew after this time, because the path may have changed. */
export const ROUND_TRIP_KEPT_MS = 20_000;
/** Pictures that have waited this long for a child's connection are dropped in favour of a newer key frame. */
export const PICTURE_WAIT_MS = 500;
/** A film's pictures wait this long before they are dropped in favour of a newer key frame. */
export const FILM_PICTURE_WAIT_MS = 1_000;
/**
 * A child counts as lagging for this long after it has missed pictures. The time covers the usual interval between key
 * frames.
 */
export const LAGGING_KEPT_MS = 2_500;
/** A device measures the throughput to its children over a window of this length. */
export const UPLINK_WINDOW_MS = 2_000;
/** A measured uplink limit applies for this long. Afterwards the device tries more children again. */
export const UPLINK_KEPT_MS = 60_000;

/** A device caches packets for this long, and always back to the newest key frame, so that a child can catch up. */
export const CACHE_MS = 3_000;
export const CACHE_BYTES_MAX = 3 * 1024 * 1024;
export const CACHE_PACKETS_MAX = 1_000;
/** At most this many packets wait for their signature check. Further packets are dropped. */
export const UNCHECKED_PACKETS_MAX = 2 * CACHE_PACKETS_MAX;

export const STATUS_MS = 1_000;
/** A source announces this often which devices have room for a child, and how many devices listen. */
export const PLACES_PAUSE_MS = 2_000;
/** A closed broadcast remembers for this long that it has refused a device. Afterwards it calls `admit` again. */
export const REFUSAL_KEPT_MS = 5_000;
