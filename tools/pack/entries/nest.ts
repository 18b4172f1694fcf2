/** Operators as Nest applications, and message patterns on the bus. A door of its own, so that other operators load none of it. */
export { NatsBus, Subjects } from '@orrery/bus';
export * from '@orrery/bus/nest';
export * from '@orrery/operator/nest';
export { BUS, CONFIG, HOST, runService, SUBJECTS } from '@orrery/service';
