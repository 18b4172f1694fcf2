package main

import (
	"context"
	"crypto/rand"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

var operators = map[string]operator{
	"two-writes":      {sync: twoWrites},
	"generated-name":  {sync: generatedName},
	"seen-generation": {sync: seenGeneration},
	"dropped-error":   {sync: droppedError, specOnly: true},
	"delete-by-name":  {sync: deleteByName},
	"no-owner":        {sync: noOwner, gone: deleteConfigMap},
	"counted-events":  {sync: countedEvents},
	"new-password":    {sync: newPassword, owns: &corev1.Secret{}},
	"optional-field":  {sync: optionalField},
	"sticky-field":    {sync: stickyField},
	"pod-once":        {sync: podOnce, owns: &corev1.Pod{}},
	"hot-loop":        {sync: hotLoop},
	"stuck-finalizer": {sync: stuckFinalizer},
}

const finalizer = "example.com/cleanup"

// Takes the first write for a sign that the second has happened too.
func twoWrites(ctx context.Context, note *Note) error {
	first := &corev1.ConfigMap{}
	if *bug && api.Get(ctx, client.ObjectKeyFromObject(note), first) == nil {
		return nil
	}
	if err := keep(ctx, note, note.Name, constant); err != nil {
		return err
	}
	return keep(ctx, note, note.Name+"-copy", constant)
}

// Believes its cache that it has created nothing yet.
func generatedName(ctx context.Context, note *Note) error {
	labels := client.MatchingLabels{"note": string(note.UID)}
	found := &corev1.ConfigMapList{}
	if err := api.List(ctx, found, labels); err != nil {
		return err
	}
	if len(found.Items) == 0 {
		created := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: note.Namespace, GenerateName: "note-", Labels: labels}}
		if !*bug {
			created.Name = "note-" + string(note.UID)[:8]
			created.GenerateName = ""
		}
		must(ctrl.SetControllerReference(note, created, api.Scheme()))
		if err := api.Create(ctx, created); err != nil {
			return err
		}
	}
	return report(ctx, note, NoteStatus{Text: "created"})
}

// Never looks at its ConfigMap again.
func seenGeneration(ctx context.Context, note *Note) error {
	if *bug && note.Status.Edition == note.Generation {
		return nil
	}
	if err := keep(ctx, note, note.Name, constant); err != nil {
		return err
	}
	return report(ctx, note, NoteStatus{Edition: note.Generation})
}

// Does not retry a failed update.
func droppedError(ctx context.Context, note *Note) error {
	if err := report(ctx, note, NoteStatus{Text: note.Spec.Text}); !*bug {
		return err
	}
	return nil
}

// Deletes whatever has the name now.
func deleteByName(ctx context.Context, note *Note) error {
	if note.DeletionTimestamp == nil {
		if controllerutil.AddFinalizer(note, finalizer) {
			return api.Update(ctx, note)
		}
		return keep(ctx, note, note.Name, constant)
	}
	owned := &corev1.ConfigMap{}
	if api.Get(ctx, client.ObjectKeyFromObject(note), owned) == nil && (*bug || metav1.IsControlledBy(owned, note)) {
		only := client.Preconditions{UID: &owned.UID}
		if *bug {
			only.UID = nil
		}
		if err := client.IgnoreNotFound(api.Delete(ctx, owned, only)); err != nil {
			return err
		}
	}
	controllerutil.RemoveFinalizer(note, finalizer)
	return api.Update(ctx, note)
}

// Cleans up only if it sees the deletion.
func noOwner(ctx context.Context, note *Note) error {
	if !*bug {
		return keep(ctx, note, note.Name, constant)
	}
	return client.IgnoreAlreadyExists(api.Create(ctx, &corev1.ConfigMap{ObjectMeta: named(note, note.Name)}))
}

func deleteConfigMap(ctx context.Context, key client.ObjectKey) error {
	if !*bug {
		return nil
	}
	return client.IgnoreNotFound(api.Delete(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}))
}

// Expects to see every version of the spec.
func countedEvents(ctx context.Context, note *Note) error {
	edition := note.Generation
	if *bug {
		edition = note.Status.Edition + 1
	}
	if note.Status.Text == note.Spec.Text {
		return nil
	}
	return report(ctx, note, NoteStatus{Text: note.Spec.Text, Edition: edition})
}

var password = rand.Text()

// Remembers a random value in memory only.
func newPassword(ctx context.Context, note *Note) error {
	secret := &corev1.Secret{ObjectMeta: named(note, note.Name)}
	_, err := ctrl.CreateOrUpdate(ctx, api, secret, func() error {
		if *bug || secret.Data == nil {
			secret.Data = map[string][]byte{"password": []byte(password)}
		}
		return ctrl.SetControllerReference(note, secret, api.Scheme())
	})
	return err
}

// Takes an optional field for granted.
func optionalField(ctx context.Context, note *Note) error {
	title := "untitled"
	if *bug || note.Spec.Title != nil {
		title = *note.Spec.Title
	}
	return report(ctx, note, NoteStatus{Text: title})
}

// Adds a key, and never removes it.
func stickyField(ctx context.Context, note *Note) error {
	return keep(ctx, note, note.Name, func(data map[string]string) {
		data["text"] = note.Spec.Text
		if note.Spec.Draft {
			data["draft"] = "true"
		} else if !*bug {
			delete(data, "draft")
		}
	})
}

// Does not replace a lost pod.
func podOnce(ctx context.Context, note *Note) error {
	pod := &corev1.Pod{ObjectMeta: named(note, note.Name)}
	if !(*bug && note.Status.Text != "") && api.Get(ctx, client.ObjectKeyFromObject(pod), pod) != nil {
		pod.Spec.Containers = []corev1.Container{{Name: "web", Image: "web:1"}}
		must(ctrl.SetControllerReference(note, pod, api.Scheme()))
		if err := api.Create(ctx, pod); err != nil {
			return err
		}
	}
	return report(ctx, note, NoteStatus{Text: "started"})
}

// Each write triggers the next. It has no correct twin.
func hotLoop(ctx context.Context, note *Note) error {
	return report(ctx, note, NoteStatus{Edition: note.Status.Edition + 1})
}

// Never removes its finalizer. It has no correct twin.
func stuckFinalizer(ctx context.Context, note *Note) error {
	if controllerutil.AddFinalizer(note, finalizer) {
		return api.Update(ctx, note)
	}
	return nil
}

func keep(ctx context.Context, note *Note, name string, fill func(map[string]string)) error {
	owned := &corev1.ConfigMap{ObjectMeta: named(note, name), Data: map[string]string{}}
	_, err := ctrl.CreateOrUpdate(ctx, api, owned, func() error {
		fill(owned.Data)
		return ctrl.SetControllerReference(note, owned, api.Scheme())
	})
	return err
}

func constant(data map[string]string) {
	data["format"] = "text"
}

func report(ctx context.Context, note *Note, status NoteStatus) error {
	if note.Status == status {
		return nil
	}
	note.Status = status
	return api.Status().Update(ctx, note)
}

func named(note *Note, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: note.Namespace, Name: name}
}
