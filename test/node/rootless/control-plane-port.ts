const request = `curl -sS --max-time 10 --retry 5 --retry-all-errors --cacert /var/run/secrets/kubernetes.io/serviceaccount/ca.crt https://\\$host:6443/livez 2> /tmp/errors || cat /tmp/errors`;

/** A script that prints `okok` for each node of the kind cluster `e2e`, if a pod there reaches the API by the control-plane node's name and address. */
export const askControlPlane = `address=$(kubectl get node e2e-control-plane -o jsonpath='{.status.addresses[?(@.type=="InternalIP")].address}')
  for node in e2e-control-plane e2e-worker; do
    kubectl run on-$node --image=orrery.local/hello:1 --restart=Never --overrides="{\\"spec\\": {\\"nodeName\\": \\"$node\\"}}" --command -- \\
      sh -c "for host in e2e-control-plane $address; do ${request}; done" > /dev/null
  done
  for node in e2e-control-plane e2e-worker; do
    kubectl wait --for=jsonpath={.status.phase}=Succeeded --timeout=2m pod/on-$node > /dev/null
    printf %s "$(kubectl logs on-$node)"; kubectl delete pod/on-$node --wait=false > /dev/null
  done`;
