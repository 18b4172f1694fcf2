apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: "{{ name }}-widgets"}
webhooks:
  - name: widgets.shop.example.com
    clientConfig: {url: "{{ webhookUrl }}/validate", caBundle: "{{ caBundle }}"}
    rules: [{apiGroups: [shop.example.com], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [widgets]}]
    admissionReviewVersions: [v1]
    sideEffects: None
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: "{{ name }}-widgets"}
webhooks:
  - name: defaults.shop.example.com
    clientConfig: {url: "{{ webhookUrl }}/mutate", caBundle: "{{ caBundle }}"}
    rules: [{apiGroups: [shop.example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets]}]
    admissionReviewVersions: [v1]
    sideEffects: None
