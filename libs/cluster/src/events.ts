/** Formats events without loading any service, for `orrery events`. */
export { type DecodedEvent, eventText, payloads, registryEventText } from './events/event-text.ts';
