const script = `repeat() {
  kind=$1 interval=$2; shift 2
  while true; do
    "$@" > /dev/null 2>&1 && outcome=ok || outcome="failed exit code $?"
    read now _ < /proc/uptime
    echo "$now $outcome" >> /journal/$kind.host-\${HOST_IP##*.}
    sleep $interval
  done
}
account=/var/run/secrets/kubernetes.io/serviceaccount
callApi() {
  curl -fs --max-time 2 --cacert $account/ca.crt -H "Authorization: Bearer $(cat $account/token)" https://$KUBERNETES_SERVICE_HOST/api
}
trap exit TERM
repeat dns 0.3 timeout 1 nslookup -type=a kubernetes.default.svc.cluster.local. &
repeat api 1 callApi &
wait`;

/** A pod on each node that queries cluster DNS and calls the `kubernetes` Service, and records that in the journal. */
export function podClients(namespace: string, journal: string): object {
  const labels = { app: 'clients' };
  const container = {
    name: 'clients',
    image: 'orrery.local/hello:1',
    command: ['sh', '-c', script],
    env: [{ name: 'HOST_IP', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } }],
    volumeMounts: [{ name: 'journal', mountPath: '/journal' }],
  };
  const spec = { containers: [container], volumes: [{ name: 'journal', hostPath: { path: journal } }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { namespace, name: 'clients' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}
