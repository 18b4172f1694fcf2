package main

import "go.etcd.io/etcd/tests/v3/robustness/model"

// committedRequest is an entry of the Raft log, as ../committed-requests.ts writes it.
type committedRequest struct {
	Type             model.RequestType
	Lease            int64 `json:",string"`
	Revision         int64
	Compare          []model.EtcdCondition
	Success, Failure []committedOperation
}

type committedOperation struct {
	Type            model.OperationType
	Key, End, Value string
	Lease           int64 `json:",string"`
}

// modelRequests returns what etcd's own tests read from etcd's WAL.
func modelRequests(committed []committedRequest) (requests []model.EtcdRequest) {
	for _, entry := range committed {
		request := model.EtcdRequest{Type: entry.Type}
		switch entry.Type {
		case model.Txn:
			request.Txn = &model.TxnRequest{
				Conditions:          entry.Compare,
				OperationsOnSuccess: modelOperations(entry.Success),
				OperationsOnFailure: modelOperations(entry.Failure),
			}
		case model.LeaseGrant:
			request.LeaseGrant = &model.LeaseGrantRequest{LeaseID: entry.Lease}
		case model.LeaseRevoke:
			request.LeaseRevoke = &model.LeaseRevokeRequest{LeaseID: entry.Lease}
		case model.Compact:
			request.Compact = &model.CompactRequest{Revision: entry.Revision}
		}
		requests = append(requests, request)
	}
	return requests
}

func modelOperations(committed []committedOperation) (operations []model.EtcdOperation) {
	for _, one := range committed {
		operation := model.EtcdOperation{Type: one.Type}
		switch one.Type {
		case model.RangeOperation:
			operation.Range = model.RangeOptions{Start: one.Key, End: one.End}
		case model.PutOperation:
			operation.Put = model.PutOptions{Key: one.Key, Value: model.ToValueOrHash(one.Value), LeaseID: one.Lease}
		case model.DeleteOperation:
			operation.Delete = model.DeleteOptions{Key: one.Key}
		}
		operations = append(operations, operation)
	}
	return operations
}
