package main

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Note is the custom resource of all the operators.
type Note struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec struct {
		Text  string  `json:"text"`
		Title *string `json:"title,omitempty"`
		Draft bool    `json:"draft,omitempty"`
	} `json:"spec"`
	Status NoteStatus `json:"status,omitzero"`
}

// NoteStatus is what an operator reports.
type NoteStatus struct {
	Text    string `json:"text,omitempty"`
	Edition int64  `json:"edition,omitempty"`
}

// NoteList is a page of Notes.
type NoteList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Note `json:"items"`
}

func (n *Note) DeepCopyObject() runtime.Object {
	copied := *n
	n.ObjectMeta.DeepCopyInto(&copied.ObjectMeta)
	if n.Spec.Title != nil {
		copied.Spec.Title = new(*n.Spec.Title)
	}
	return &copied
}

func (l *NoteList) DeepCopyObject() runtime.Object {
	copied := &NoteList{TypeMeta: l.TypeMeta, ListMeta: l.ListMeta}
	for _, note := range l.Items {
		copied.Items = append(copied.Items, *note.DeepCopyObject().(*Note))
	}
	return copied
}
