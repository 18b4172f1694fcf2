package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

const (
	passed       = "passed"
	rejected     = "rejected"
	inconclusive = "inconclusive"
	// The search is quick where an order exists, so a timeout is a likely violation.
	undecided = "undecided"

	// Of the search for a linearization.
	unchangedTimeout = 5 * time.Second
	narrowedTimeout  = time.Minute
)

type history struct {
	Reports   []report.ClientReport
	Committed []model.EtcdRequest
}

// verdict is documented as Verdict in ../traffic.ts.
type verdict struct {
	Outcome    string `json:"outcome"`
	Reason     string `json:"reason"`
	IsNarrowed bool   `json:"isNarrowed"`
	Counts     counts `json:"counts"`
}

type counts struct {
	Operations    int            `json:"operations"`
	PastReads     int            `json:"pastReads"`
	RejectedReads int            `json:"rejectedReads"`
	FailedWrites  int            `json:"failedWrites"`
	Watches       int            `json:"watches"`
	Events        int            `json:"events"`
	Unjudged      map[string]int `json:"unjudged"`
}

func (h history) judge(uniqueRevisions bool) verdict {
	result := verdict{Counts: h.count()}
	outcome, err := h.validate(uniqueRevisions, unchangedTimeout)
	if outcome == undecided {
		h.narrow()
		result.IsNarrowed = true
		outcome, err = h.validate(uniqueRevisions, narrowedTimeout)
	}
	result.Outcome = outcome
	if err != nil {
		result.Reason = err.Error()
	}
	return result
}

func (h history) validate(uniqueRevisions bool, timeout time.Duration) (outcome string, err error) {
	// The watch validators panic at an event whose revision the log does not reach.
	defer func() {
		if cause := recover(); cause != nil {
			outcome, err = rejected, fmt.Errorf("a validator panicked: %v", cause)
		}
	}()
	logger := zap.Must(zap.NewDevelopment(zap.IncreaseLevel(zap.ErrorLevel), zap.AddStacktrace(zap.FatalLevel)))
	config := validate.Config{ExpectRevisionUnique: uniqueRevisions}
	result := validate.ValidateAndReturnVisualize(logger, config, h.Reports, h.Committed, timeout)
	switch status := result.Linearization.Status; {
	case status == validate.Timeout || status == validate.DeadlineExceeded:
		return undecided, result.Error()
	case result.Error() != nil:
		return rejected, result.Error()
	case result.Watch.Status != validate.Success || result.Serializable.Status != validate.Success:
		return inconclusive, errors.New("the validators skipped the watches or the reads of past revisions")
	}
	if err := validateRejectedReads(h.operations()); err != nil {
		return rejected, err
	}
	return passed, nil
}

func (h history) count() counts {
	total := counts{Unjudged: map[string]int{}}
	for _, client := range h.Reports {
		total.Watches += len(client.Watch)
		total.Events += client.WatchEventCount()
	}
	for _, operation := range h.operations() {
		request, response := partsOf(operation)
		switch {
		case response.Error == "":
			total.Operations++
			if request.Type == model.Range && request.Range.Revision != 0 {
				total.PastReads++
			}
		case isRejectedRead(request, response):
			total.RejectedReads++
		case request.IsRead():
			total.Unjudged[response.Error]++
		default:
			total.FailedWrites++
		}
	}
	return total
}

func (h history) operations() (all []porcupine.Operation) {
	for _, client := range h.Reports {
		all = append(all, client.KeyValue...)
	}
	return all
}

func (h history) save(path string) error {
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

func partsOf(operation porcupine.Operation) (model.EtcdRequest, model.MaybeEtcdResponse) {
	return operation.Input.(model.EtcdRequest), operation.Output.(model.MaybeEtcdResponse)
}
