import type { resourceV1 } from '../generated/kinds.ts';

/** Parts of claims, classes and slices of devices, as code that deals with devices calls them. */
export type AllocationResult = resourceV1.AllocationResult;
/** How much of a device's capacity a request needs. */
export type CapacityRequirements = resourceV1.CapacityRequirements;
/** One device of a ResourceSlice. */
export type Device = resourceV1.Device;
/** A driver's parameters in an allocation. */
export type DeviceAllocationConfiguration = resourceV1.DeviceAllocationConfiguration;
/** A value that selectors can test. */
export type DeviceAttribute = resourceV1.DeviceAttribute;
/** A quantity that a device has. */
export type DeviceCapacity = resourceV1.DeviceCapacity;
/** What the devices of a claim must satisfy together. */
export type DeviceConstraint = resourceV1.DeviceConstraint;
/** One request of a ResourceClaim. */
export type DeviceRequest = resourceV1.DeviceRequest;
/** A CEL expression that a device must match. */
export type DeviceSelector = resourceV1.DeviceSelector;
/** Keeps claims without a toleration off a device. */
export type DeviceTaint = resourceV1.DeviceTaint;
/** Lets a request use a tainted device. */
export type DeviceToleration = resourceV1.DeviceToleration;
