#!/usr/bin/env bash
# controller-runtime 0.25.2. Needs Go, and compiles for some minutes if the build cache is empty.
#
# Expected: an update of the subresource scale changes only spec.replicas. The real client uses only the name and the namespace of the
#           given object.
# Actual:   the fake client stores the given object with the new number. The labels and the containers of the Deployment are gone, and
#           there is no error.
set -euo pipefail
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
cd "$tmp"

cat >main.go <<'END'
package main

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func main() {
	ctx, name := context.Background(), metav1.ObjectMeta{Namespace: "storage", Name: "mon"}
	mon := &appsv1.Deployment{ObjectMeta: name}
	mon.Labels, mon.Spec.Replicas = map[string]string{"app": "mon"}, new(int32(1))
	mon.Spec.Template.Spec.Containers = []corev1.Container{{Name: "mon", Image: "ceph"}}
	c := fake.NewClientBuilder().WithObjects(mon).Build()
	show := func() {
		d := &appsv1.Deployment{}
		err := c.Get(ctx, client.ObjectKeyFromObject(mon), d)
		fmt.Println("replicas", *d.Spec.Replicas, "labels", len(d.Labels), "containers", len(d.Spec.Template.Spec.Containers), "error", err)
	}
	show()
	zero := client.WithSubResourceBody(&autoscalingv1.Scale{ObjectMeta: name})
	fmt.Println("scale: error", c.SubResource("scale").Update(ctx, &appsv1.Deployment{ObjectMeta: name}, zero))
	show()
}
END
{
	go mod init finding && go get sigs.k8s.io/controller-runtime@v0.25.2 k8s.io/client-go@v0.37.2 && go mod tidy && go build
} 2>build.log || { cat build.log >&2 && exit 2; }
./finding >actual
# The output seen:
cat >expected <<'END'
replicas 1 labels 1 containers 1 error <nil>
scale: error <nil>
replicas 0 labels 0 containers 0 error <nil>
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
