import type { Check } from './plan-checks.ts';

/** Packet sizes with which a client looks for the path's MTU. */
const packetSizes = '576 1000 1200 1280 1350 1400 1450 1500';
/** Those of IPv4 and of TCP with timestamps. */
const headerBytes = 52;

/** PID 1 ignores SIGTERM without a trap. */
const preamble = String.raw`trap 'exit 1' TERM
mtu=$(ip link show eth0 | sed -n 's/.* mtu \([0-9]*\).*/\1/p')
cd /tmp`;

/**
 * Serves its name, and files that fill one packet of each size. Virtual links pass a burst of segments as one packet whatever their MTU, so a large
 * file alone would miss a black hole.
 */
export const serverScript = `${preamble}
hostname > index.html
for size in ${packetSizes}; do head -c $((size - ${headerBytes})) /dev/zero > $size; done
head -c $((mtu - ${headerBytes})) /dev/zero > full
head -c 65536 /dev/zero > large
httpd -f -p "$1" &
wait $!`;

/**
 * Runs the checks of `clientArguments` side by side, and writes a line for each to its termination message. Nothing tells a pod when its node has
 * written a Service's rules, so a check fails only after three attempts and ten seconds. Between pods, an error outweighs a later timeout,
 * because the kernel limits the rate of a firewall's ICMP errors.
 */
export const clientScript = String.raw`${preamble}
account=/var/run/secrets/kubernetes.io/serviceaccount
domain=$(awk '$1 == "search" { print $2 }' /etc/resolv.conf)
fetch() { timeout 3 wget -qO /dev/null "http://$address/$1"; }
connect() { timeout 3 nc $(echo $address | tr : ' ') -e true; }
request() {
  case $step in
    packets) fetch full && fetch large && echo $expected ;;
    dns) timeout 3 nslookup -type=a "$name.$domain." $address ;;
    api) timeout 3 curl -fsS --connect-to "::$address" --cacert $account/ca.crt \
      -H "Authorization: Bearer $(cat $account/token)" "https://$name/version" ;;
    *) timeout 3 wget -qO- --header "Host: $name" "http://$address/" ;;
  esac
}
check() {
  id=$1 step=$2 address=$3 name=$4 expected=$5
  attempts=0 end=$(($(date +%s) + 10))
  while [ $attempts -lt 3 ] || [ $(date +%s) -lt $end ]; do
    if [ $step = api ] && ! which curl >/dev/null; then
      connect > $id.out 2>&1 && { echo $id connected; return; }
    else
      request > $id.out 2>&1 && grep -qwF $expected $id.out && { echo $id passed; return; }
    fi
    code=$? attempts=$((attempts + 1))
    if [ $code -le 128 ]; then detail=$(grep . $id.out | tail -n 1 | sed 's/.*: //' | cut -c -50)
    elif [ $step != pods ] || [ -z "$detail" ]; then detail='timed out'
    fi
    sleep 0.5
  done
  if [ $step = packets ]; then
    passing=0
    for size in ${packetSizes}; do [ $size -lt $mtu ] && fetch $size || break; passing=$size; done
    echo $id too-large $mtu $passing
  elif [ $step != dns ] && connect; then echo "$id bad-response $detail"
  else echo "$id unreachable $detail"
  fi
}
for line; do check $line >> results & done
wait
cat results > /dev/termination-log`;

export function clientArguments(checks: readonly Check[]): string[] {
  return checks.map(({ subject: { step, address }, name, expected }, id) =>
    [id, step, address, name, expected].join(' '),
  );
}

/** What a client has seen in one check. */
export type Observation =
  /** `connected`: the image has no curl, so the API server only had to accept a connection. */
  | { readonly kind: 'passed' | 'connected' }
  /** `bad-response`: the address accepts connections. */
  | { readonly kind: 'unreachable' | 'bad-response'; readonly detail: string }
  /** `passingBytes` is 0 if no size has passed. */
  | { readonly kind: 'too-large'; readonly mtu: number; readonly passingBytes: number };

/** Reads a client's termination message. The keys are positions in its checks. */
export function parseObservations(message: string): Map<number, Observation> {
  const observations = new Map<number, Observation>();
  for (const line of message.split('\n')) {
    const [id, kind, ...rest] = line.split(' ');
    const add = (observation: Observation) => observations.set(Number(id), observation);
    if (kind === 'passed' || kind === 'connected') add({ kind });
    if (kind === 'unreachable' || kind === 'bad-response') add({ kind, detail: rest.join(' ') || 'no response' });
    if (kind === 'too-large') add({ kind, mtu: Number(rest[0]), passingBytes: Number(rest[1]) });
  }
  return observations;
}
