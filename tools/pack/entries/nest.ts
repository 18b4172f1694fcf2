/** Operators as Nest applications, and message patterns on the bus. A door of its own, so that other operators load none of it. */

export type {
  Bus,
  DeliveryOptions,
  LogOptions,
  Message,
  NatsBusOptions,
  RequestOptions,
  ServeOptions,
  StreamRequestOptions,
  SubscribeOptions,
  Subscription,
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
  CLIENT,
  defineMessages,
  type EventContext,
  type MessageClient,
  type MessageRoles,
  type Messages,
  type MessageType,
  type ModuleParts,
  OPERATOR,
  OperatorModule,
  type OperatorServiceOptions,
  operatorService,
} from '@orrery/operator/nest';
export type { Clock, Disk, Host, Logger, Timers } from '@orrery/runtime';
export { BUS, CONFIG, HOST, type OwnNest, runService, SUBJECTS } from '@orrery/service';
