// Package contract runs Kubernetes' storage contract tests against an etcd API. Each test needs an empty cluster.
package contract

import (
	"testing"

	"k8s.io/apiserver/pkg/features"
	upstream "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/util/feature"
	gates "k8s.io/component-base/featuregate/testing"
)

func TestRunTestCreate(t *testing.T) {
	b := connect(t)
	upstream.RunTestCreate(t.Context(), t, b, b.isStored)
}

func TestRunTestCreateWithTTL(t *testing.T) {
	upstream.RunTestCreateWithTTL(t.Context(), t, connect(t))
}

func TestRunTestCreateWithKeyExist(t *testing.T) {
	upstream.RunTestCreateWithKeyExist(t.Context(), t, connect(t))
}

func TestRunTestGet(t *testing.T) {
	upstream.RunTestGet(t.Context(), t, connect(t))
}

func TestRunTestUnconditionalDelete(t *testing.T) {
	upstream.RunTestUnconditionalDelete(t.Context(), t, connect(t))
}

func TestRunTestConditionalDelete(t *testing.T) {
	upstream.RunTestConditionalDelete(t.Context(), t, connect(t))
}

func TestRunTestDeleteWithSuggestion(t *testing.T) {
	upstream.RunTestDeleteWithSuggestion(t.Context(), t, connect(t))
}

func TestRunTestDeleteWithSuggestionAndConflict(t *testing.T) {
	upstream.RunTestDeleteWithSuggestionAndConflict(t.Context(), t, connect(t))
}

func TestRunTestDeleteWithConflict(t *testing.T) {
	upstream.RunTestDeleteWithConflict(t.Context(), t, connect(t))
}

func TestRunTestDeleteWithSuggestionOfDeletedObject(t *testing.T) {
	upstream.RunTestDeleteWithSuggestionOfDeletedObject(t.Context(), t, connect(t))
}

func TestRunTestValidateDeletionWithSuggestion(t *testing.T) {
	upstream.RunTestValidateDeletionWithSuggestion(t.Context(), t, connect(t))
}

func TestRunTestValidateDeletionWithOnlySuggestionValid(t *testing.T) {
	upstream.RunTestValidateDeletionWithOnlySuggestionValid(t.Context(), t, connect(t))
}

func TestRunTestPreconditionalDeleteWithSuggestion(t *testing.T) {
	upstream.RunTestPreconditionalDeleteWithSuggestion(t.Context(), t, connect(t))
}

func TestRunTestPreconditionalDeleteWithOnlySuggestionPass(t *testing.T) {
	upstream.RunTestPreconditionalDeleteWithOnlySuggestionPass(t.Context(), t, connect(t))
}

func TestRunTestList(t *testing.T) {
	b := connect(t)
	upstream.RunTestList(t.Context(), t, b, b.compact, false, b.lists)
}

func TestRunTestConsistentList(t *testing.T) {
	b := connect(t)
	upstream.RunTestConsistentList(t.Context(), t, b, b.writeElsewhere, false, true, false)
}

func TestRunTestGetListNonRecursive(t *testing.T) {
	b := connect(t)
	upstream.RunTestGetListNonRecursive(t.Context(), t, b.writeElsewhere, b)
}

func TestRunTestGetListRecursivePrefix(t *testing.T) {
	upstream.RunTestGetListRecursivePrefix(t.Context(), t, connect(t))
}

func TestRunTestListContinuation(t *testing.T) {
	b := connect(t)
	upstream.RunTestListContinuation(t.Context(), t, b, b.readNoMore)
}

func TestRunTestListPaginationRareObject(t *testing.T) {
	// With this gate the compactor reads too, which would count as a page.
	gates.SetFeatureGateDuringTest(t, feature.DefaultFeatureGate, features.ListFromCacheSnapshot, false)
	b := connect(t)
	upstream.RunTestListPaginationRareObject(t.Context(), t, b, b.readNoMore)
}

func TestRunTestListContinuationWithFilter(t *testing.T) {
	b := connect(t)
	upstream.RunTestListContinuationWithFilter(t.Context(), t, b, b.readNoMore)
}

func TestRunTestListInconsistentContinuation(t *testing.T) {
	b := connect(t)
	upstream.RunTestListInconsistentContinuation(t.Context(), t, b, b.compact)
}

func TestRunTestListResourceVersionMatch(t *testing.T) {
	upstream.RunTestListResourceVersionMatch(t.Context(), t, connect(t))
}

func TestRunTestGuaranteedUpdate(t *testing.T) {
	b := connect(t)
	upstream.RunTestGuaranteedUpdate(t.Context(), t, b, b.isStored)
}

func TestRunTestGuaranteedUpdateWithTTL(t *testing.T) {
	upstream.RunTestGuaranteedUpdateWithTTL(t.Context(), t, connect(t))
}

func TestRunTestGuaranteedUpdateChecksStoredData(t *testing.T) {
	upstream.RunTestGuaranteedUpdateChecksStoredData(t.Context(), t, connect(t))
}

func TestRunTestGuaranteedUpdateWithConflict(t *testing.T) {
	upstream.RunTestGuaranteedUpdateWithConflict(t.Context(), t, connect(t))
}

func TestRunTestGuaranteedUpdateWithSuggestionAndConflict(t *testing.T) {
	upstream.RunTestGuaranteedUpdateWithSuggestionAndConflict(t.Context(), t, connect(t))
}

func TestRunTestTransformationFailure(t *testing.T) {
	upstream.RunTestTransformationFailure(t.Context(), t, connect(t))
}

func TestRunTestStats(t *testing.T) {
	b := connect(t)
	must(t, b.EnableResourceSizeEstimation(b.keys))
	upstream.RunTestStats(t.Context(), t, b, b.codec, b.prefixer, true)
}

func TestRunTestListPaging(t *testing.T) {
	upstream.RunTestListPaging(t.Context(), t, connect(t))
}

func TestRunTestNamespaceScopedList(t *testing.T) {
	upstream.RunTestNamespaceScopedList(t.Context(), t, connect(t))
}

func TestRunTestCompactRevision(t *testing.T) {
	b := connect(t)
	upstream.RunTestCompactRevision(t.Context(), t, b, b.writeElsewhere, b.compact)
}

func TestRunTestKeySchema(t *testing.T) {
	upstream.RunTestKeySchema(t.Context(), t, connect(t))
}

func TestRunTestWatch(t *testing.T) {
	upstream.RunTestWatch(t.Context(), t, connect(t))
}

func TestRunTestWatchFromZero(t *testing.T) {
	b := connect(t)
	upstream.RunTestWatchFromZero(t.Context(), t, b, b.compact)
}

func TestRunTestDeleteTriggerWatch(t *testing.T) {
	upstream.RunTestDeleteTriggerWatch(t.Context(), t, connect(t))
}

func TestRunTestWatchFromNonZero(t *testing.T) {
	upstream.RunTestWatchFromNonZero(t.Context(), t, connect(t))
}

func TestRunTestDelayedWatchDelivery(t *testing.T) {
	upstream.RunTestDelayedWatchDelivery(t.Context(), t, connect(t))
}

func TestRunTestWatchError(t *testing.T) {
	upstream.RunTestWatchError(t.Context(), t, connect(t))
}

func TestRunTestWatchWithUnsafeDelete(t *testing.T) {
	gates.SetFeatureGateDuringTest(t, feature.DefaultFeatureGate, features.AllowUnsafeMalformedObjectDeletion, true)
	upstream.RunTestWatchWithUnsafeDelete(t.Context(), t, connect(t))
}

func TestRunTestWatchContextCancel(t *testing.T) {
	upstream.RunTestWatchContextCancel(t.Context(), t, connect(t))
}

func TestRunTestWatcherTimeout(t *testing.T) {
	upstream.RunTestWatcherTimeout(t.Context(), t, connect(t))
}

func TestRunTestWatchDeleteEventObjectHaveLatestRV(t *testing.T) {
	upstream.RunTestWatchDeleteEventObjectHaveLatestRV(t.Context(), t, connect(t))
}

func TestRunTestWatchInitializationSignal(t *testing.T) {
	upstream.RunTestWatchInitializationSignal(t.Context(), t, connect(t))
}

func TestRunOptionalTestProgressNotify(t *testing.T) {
	b := connect(t)
	upstream.RunOptionalTestProgressNotify(t.Context(), t, b, b.writeElsewhere)
}

func TestRunTestClusterScopedWatch(t *testing.T) {
	upstream.RunTestClusterScopedWatch(t.Context(), t, connect(t))
}

func TestRunTestNamespaceScopedWatch(t *testing.T) {
	upstream.RunTestNamespaceScopedWatch(t.Context(), t, connect(t))
}

func TestRunTestWatchDispatchBookmarkEvents(t *testing.T) {
	b := connect(t)
	upstream.RunTestWatchDispatchBookmarkEvents(t.Context(), t, b, false)
}

func TestRunSendInitialEventsBackwardCompatibility(t *testing.T) {
	upstream.RunSendInitialEventsBackwardCompatibility(t.Context(), t, connect(t))
}

func TestRunWatchSemantics(t *testing.T) {
	upstream.RunWatchSemantics(t.Context(), t, connect(t))
}

func TestRunWatchSemanticInitialEventsExtended(t *testing.T) {
	upstream.RunWatchSemanticInitialEventsExtended(t.Context(), t, connect(t))
}

func TestRunWatchListMatchSingle(t *testing.T) {
	upstream.RunWatchListMatchSingle(t.Context(), t, connect(t))
}

func TestRunWatchErrorIsBlockingFurtherEvents(t *testing.T) {
	upstream.RunWatchErrorIsBlockingFurtherEvents(t.Context(), t, connect(t))
}
