# Installs the shop in the cluster of KUBECONFIG, and fills its database.
kubectl apply -f "$(dirname "$0")/shop.yaml"
kubectl rollout status deployment/shop --timeout=3m
kubectl exec db-0 -- psql -c 'INSERT INTO orders (cents) SELECT generate_series(1, 100)'
