// The limits and times of broadcasts. Those of frames are in protocol/src/limits.ts.

/** The source combines the chunks of this time in one packet, because each packet costs a signature. */
export const PACKET_PAUSE_MS = 40;
/** The same for a film, whose listeners are in no hurry. */
export const FILM_PACKET_PAUSE_MS = 100;
/** Sound cannot overtake a packet that is being sent, so those of pictures are small. */
export const PICTURE_PACKET_BYTES = 8 * 1024;
/** A source with no sound to send sends an empty packet after this time, so that listeners can tell a pause from a failure. */
export const EMPTY_PACKET_MS = 200;
/** How often a listener checks its parent, acknowledges, and seeks while it has none. */
export const CHECK_MS = 200;
/** A listener that got no packet for this long seeks another parent. */
export const SILENCE_MS = 500;
/** How long a listener collects offers after the first one. */
export const OFFER_WAIT_MS = 60;
/** A new parent that sends nothing within this time and two round trips has broken its promise. */
export const JOIN_WAIT_MS = 800;
/** How often a listener with a parent looks for a better one. */
export const PARENT_SEEK_PAUSE_MS = 5_000;
/** How often a listener seeks once it has been cut off for longer than PARENT_SEEK_PAUSE_MS. */
export const SEEK_SLOW_MS = 1_000;
/** A listener that is this far behind a device with a free place moves there. */
export const BEHIND_MS = 1_000;
/** A listener that loses more than this share of the packets moves to a parent that loses fewer. */
export const LOSS_PERCENT_MAX = 5;
/** A listener that misses more than this share of the pictures looks for a parent that has more. */
export const THINNED_PERCENT_MAX = 20;
/** A listener whose own path may be the reason for few pictures tries another parent once in this time. */
export const THINNED_MOVE_PAUSE_MS = 60_000;
/** A listener that gets none of the source's pictures for this long counts them all as missed. */
export const NO_PICTURE_MS = 3_000;
/** A listener that plays less than this share of the sound has gaps. */
export const SOUND_PERCENT_MIN = 98;
/** The time over which the share of lost packets is counted. */
export const LOSS_WINDOW_MS = 5_000;
/** Connections that a listener keeps to devices that could replace its parent. */
export const STANDBYS = 2;
/** A listener gives up a standby device that has made no offer for this long. */
export const STANDBY_WAIT_MS = 12_000;

/** A child that has not acknowledged for this long and a round trip loses its place to a device that asks. */
export const CHILD_SILENCE_MS = 800;
/** A child that has not acknowledged for this long loses its place, even if no other device asks for it. */
export const CHILD_GONE_MS = 5_000;
/** How often one device may become the child of another in a minute. */
export const JOINS_PER_MINUTE_MAX = 12;
/** A child that is this far behind gets no sound either. */
export const CHILD_LAG_MS = 2_000;
/** Sound and messages wait about this long behind the pictures that a connection has been handed. */
export const CONNECTION_QUEUE_MS = 150;
/** The shortest round trip to a child is measured anew after this time, because the path may have changed. */
export const ROUND_TRIP_KEPT_MS = 20_000;
/** Pictures that have waited this long for a child's connection give way to a newer key frame. */
export const PICTURE_WAIT_MS = 500;
/** The same for a film. */
export const FILM_PICTURE_WAIT_MS = 1_000;
/** A child counts as lagging for this long after it has missed pictures. It spans the usual time between key frames. */
export const LAGGING_KEPT_MS = 2_500;
/** The time over which a device measures what its children get. */
export const UPLINK_WINDOW_MS = 2_000;
/** How long a measured limit of the uplink holds, before the device tries more children again. */
export const UPLINK_KEPT_MS = 60_000;

/** A device keeps the packets of this time for children that change their parent, and those since the newest key frame. */
export const CACHE_MS = 3_000;
export const CACHE_BYTES_MAX = 3 * 1024 * 1024;
export const CACHE_PACKETS_MAX = 1_000;
/** Packets that wait for the check of their signature. Further ones are lost. */
export const UNCHECKED_PACKETS_MAX = 2 * CACHE_PACKETS_MAX;

export const STATUS_MS = 1_000;
/** How often a source announces new free places or numbers of listeners. */
export const PLACES_PAUSE_MS = 2_000;
/** A source is asked again about a device that it has refused after this time. */
export const REFUSAL_KEPT_MS = 5_000;
