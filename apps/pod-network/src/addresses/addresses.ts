import { addressInCidr, parseCidr } from '@orrery/api/objects';
import { familyOf, type IpFamily } from '@orrery/packet-filter';

/** The first address of a CIDR, which the bridge has as the pods' gateway: `10.244.3.0/24` → `10.244.3.1`. */
export function gatewayOf(podCidr: string): string {
  return addressInCidr(parseCidr(podCidr), 1);
}

/** The gateway with the CIDR's prefix length, as a device has it: `10.244.3.1/24`. */
export function gatewayInterface(podCidr: string): string {
  return `${gatewayOf(podCidr)}/${podCidr.split('/')[1]}`;
}

/** The first of some addresses or CIDRs that is of the family. */
export function inFamily(addresses: readonly (string | undefined)[], family: IpFamily): string | undefined {
  return addresses.find((address) => address !== undefined && familyOf(address) === family);
}

/** A hardware address that follows from an IPv4 address, so that other nodes can work it out. */
export function hardwareAddressOf(address: string): string {
  const bytes = address.split('.').map((part) => Number.parseInt(part, 10).toString(16).padStart(2, '0'));
  return ['02', '6f', ...bytes].join(':');
}
