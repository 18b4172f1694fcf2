approves a kubelet's client certificate for a user who may ask for it:
  - create CertificateSigningRequest/a:
  - expect CertificateSigningRequest/a:
      status: {conditions: [{type: Approved, reason: AutoApproved, message: Auto approving kubelet client certificate after SubjectAccessReview.}]}
approves it with key encipherment too:
  - create CertificateSigningRequest/a: {spec: {usages: [client auth, digital signature, key encipherment]}}
  - expect CertificateSigningRequest/a: {status: {conditions: [{type: Approved}]}}
leaves other usages to a person:
  - create CertificateSigningRequest/a: {spec: {usages: [client auth, digital signature, server auth]}}
  - expect CertificateSigningRequest/a: &open {status: {conditions: null}}
leaves serving certificates to a person:
  - create CertificateSigningRequest/a: {spec: {signerName: kubernetes.io/kubelet-serving}}
  - expect CertificateSigningRequest/a: *open
leaves the certificates of users to a person:
  - create CertificateSigningRequest/a: {spec: {signerName: kubernetes.io/kube-apiserver-client}}
  - expect CertificateSigningRequest/a: *open
