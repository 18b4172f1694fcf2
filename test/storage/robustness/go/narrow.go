package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

// narrow lets each request begin after those of lower revisions have begun, which spares the search for a linearization its backtracking.
// A later start only rules orders out, so it cannot make a wrong history pass.
func (h history) narrow() {
	type placed struct {
		*porcupine.Operation
		revision int64
		failed   bool
	}
	var operations []placed
	written := revisionsOfTransactions(h.Committed)
	for _, client := range h.Reports {
		for index, operation := range client.KeyValue {
			request, response := partsOf(operation)
			revision, failed := response.Revision, response.Error != ""
			if failed && request.Txn != nil {
				revision = written[fmt.Sprint(*request.Txn)]
			}
			if revision > 0 {
				operations = append(operations, placed{&client.KeyValue[index], revision, failed})
			}
		}
	}
	slices.SortFunc(operations, func(one, other placed) int { return cmp.Compare(one.revision, other.revision) })
	var revision, earliest, latestCall int64
	for _, operation := range operations {
		if operation.revision > revision {
			revision, earliest = operation.revision, latestCall+1
		}
		if operation.failed {
			// The validators ignore when a failed write returned. It may also be a duplicate, and so must not delay others.
			operation.Call = max(operation.Call, earliest)
			operation.Return = max(operation.Return, operation.Call+1)
			continue
		}
		if earliest < operation.Return {
			operation.Call = max(operation.Call, earliest)
		}
		latestCall = max(latestCall, operation.Call)
	}
}

// revisionsOfTransactions returns the first revision that each transaction has written, by its text.
func revisionsOfTransactions(committed []model.EtcdRequest) map[string]int64 {
	revisions := map[string]int64{}
	state, _ := model.NewReplay(committed).StateForRevision(1)
	for _, request := range committed {
		next, _ := state.Step(request)
		if request.Txn != nil && next.Revision > state.Revision {
			text := fmt.Sprint(*request.Txn)
			revisions[text] = cmp.Or(revisions[text], next.Revision)
		}
		state = next
	}
	return revisions
}
