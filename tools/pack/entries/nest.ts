/** Operators as Nest applications, and message patterns on the bus. A door of its own, so that other operators load none of it. */

export type {
  LogOptions,
  NatsBusOptions,
  RequestOptions,
  ServeOptions,
  StreamRequestOptions,
  SubscribeOptions,
} from '@orrery/bus';
export { NatsBus, Subjects } from '@orrery/bus';
export {
  BUS_TRANSPORT,
  type BusContext,
  BusErrorFilter,
  type BusPatternOptions,
  BusRequest,
  BusServer,
  BusStream,
  BusSubscribe,
} from '@orrery/bus/nest';
export {
  type ModuleParts,
  OPERATOR,
  OperatorModule,
  type OperatorServiceOptions,
  operatorService,
} from '@orrery/operator/nest';
export { BUS, CONFIG, HOST, runService, SUBJECTS } from '@orrery/service';
