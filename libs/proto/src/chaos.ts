/** Orders to the fault hooks of a service. A door of its own: only a service that is asked for a fault loads it. */
export * from './generated/orrery/chaos/v1/chaos.ts';
