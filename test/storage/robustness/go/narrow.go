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
	}
	var operations []placed
	applied, sent := revisionsInLog(h.Committed), map[string]int{}
	for _, client := range h.Reports {
		for index, operation := range client.KeyValue {
			request, response := partsOf(operation)
			sent[textOf(request)]++
			revision := response.Revision
			if response.Error != "" || response.Compact != nil {
				revision = applied[textOf(request)]
			}
			if revision > 0 {
				operations = append(operations, placed{&client.KeyValue[index], revision})
			}
		}
	}
	slices.SortFunc(operations, func(one, other placed) int { return cmp.Compare(one.revision, other.revision) })
	var revision, earliest, latestCall int64
	for _, operation := range operations {
		if operation.revision > revision {
			revision, earliest = operation.revision, latestCall+1
		}
		request, response := partsOf(*operation.Operation)
		if response.Error != "" {
			// The validators ignore when a failed write returned.
			operation.Return = max(operation.Return, earliest+1)
		}
		if earliest < operation.Return {
			operation.Call = max(operation.Call, earliest)
		}
		// Of equal writes that failed, any may be the one that was applied.
		if response.Error == "" || sent[textOf(request)] == 1 {
			latestCall = max(latestCall, operation.Call)
		}
	}
}

// revisionsInLog returns the store's revision after each transaction or compaction first took effect, by its text.
func revisionsInLog(committed []model.EtcdRequest) map[string]int64 {
	revisions := map[string]int64{}
	state, _ := model.NewReplay(committed).StateForRevision(1)
	for _, request := range committed {
		next, _ := state.Step(request)
		hasEffect := next.Revision > state.Revision || next.CompactRevision > state.CompactRevision
		if text := textOf(request); text != "" && hasEffect {
			revisions[text] = cmp.Or(revisions[text], next.Revision)
		}
		state = next
	}
	return revisions
}

// textOf is empty for other requests than transactions and compactions.
func textOf(request model.EtcdRequest) string {
	switch request.Type {
	case model.Txn:
		return fmt.Sprint(*request.Txn)
	case model.Compact:
		return fmt.Sprint(*request.Compact)
	default:
		return ""
	}
}
