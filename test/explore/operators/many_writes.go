package main

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
)

func init() {
	operators["many-writes"] = operator{sync: manyWrites, alsoOwns: &appsv1.Deployment{}}
}

// For the bench: a creation takes 30 distinct writes, and an update 5. It has no bug.
func manyWrites(ctx context.Context, note *Note) error {
	for page := range 28 {
		fill := constant
		if page < 3 {
			fill = func(data map[string]string) { data["text"] = note.Spec.Text }
		}
		if err := keep(ctx, note, fmt.Sprintf("%s-page-%d", note.Name, page), fill); err != nil {
			return err
		}
	}
	server := &appsv1.Deployment{ObjectMeta: named(note, note.Name)}
	_, err := ctrl.CreateOrUpdate(ctx, api, server, func() error {
		pod := &server.Spec.Template
		if server.Spec.Selector == nil {
			pod.Labels = map[string]string{"note": note.Name}
			pod.Spec.Containers = []corev1.Container{{Name: "web"}}
			server.Spec.Selector = &metav1.LabelSelector{MatchLabels: pod.Labels}
		}
		pod.Spec.Containers[0].Image = "web:1"
		pod.Spec.Containers[0].Args = []string{note.Spec.Text}
		return ctrl.SetControllerReference(note, server, api.Scheme())
	})
	if err != nil {
		return err
	}
	return report(ctx, note, NoteStatus{Text: note.Spec.Text})
}
