/** Header of a request whose requester also takes a stream of one short chunk as a plain reply. Older responders do not know it. */
export const WHOLE_HEADER = 'Orrery-Whole';
/** Headers of a request with the options `demandsStream` and `metadata`. Older responders do not know them. */
export const DEMAND_HEADER = 'Orrery-Stream';
export const METADATA_HEADER = 'Orrery-Metadata';
/** Present on a roll call, to which each member of a queue group responds with its ID. */
export const ROLL_CALL_HEADER = 'Orrery-Roll-Call';

/** Headers of replies. A plain reply has none. */

/** `name` of the error that the handler threw; the message is the data. */
export const ERROR_HEADER = 'Orrery-Error';
/** Present on the response to a roll call of a member that cannot work. */
export const UNWELL_HEADER = 'Orrery-Unwell';
/** On the response to a roll call: how often the member has connected again. Left out: never. */
export const RECONNECTS_HEADER = 'Orrery-Reconnects';
/** Number of a part in its stream, from 1. 0: no part, but a sign that the responder is at work. */
export const SEQUENCE_HEADER = 'Orrery-Sequence';
/** Present on a part whose chunk goes on in the next one. */
export const CONTINUED_HEADER = 'Orrery-Continued';
/** Present on the message that ends a stream; its sequence is the number of parts + 1. */
export const END_HEADER = 'Orrery-End';

/** What a requester sends to a stream's control subject, as data. */
export const CONTROL_CANCEL = 'cancel';
export const CONTROL_MORE = 'more';

/** Parts that a responder sends before it waits for `CONTROL_MORE`, which grants half as many again. */
export const STREAM_WINDOW = 32;
