package kubernetes_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

const deployDir = "../../../node/deploy"

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return string(content)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// manifestText returns all manifests as one text.
func manifestText(t *testing.T) string {
	t.Helper()
	var texts []string
	for _, pattern := range []string{"/kubernetes/*.yaml", "/kubernetes/optional/*.yaml"} {
		paths, err := filepath.Glob(deployDir + pattern)
		must(t, err)
		for _, path := range paths {
			texts = append(texts, readFile(t, path))
		}
	}
	return strings.Join(texts, "---\n")
}

// decode refuses unknown, misspelled and duplicate fields, as the API server does with strict validation.
func decode(text string) (objects []meta.Object, _ error) {
	for document := range strings.SplitSeq(text, "\n---\n") {
		raw, err := yaml.YAMLToJSONStrict([]byte(document))
		if err != nil {
			return nil, err
		}

		var head meta.TypeMeta
		if err := json.UnmarshalCaseSensitivePreserveInts(raw, &head); err != nil {
			return nil, err
		}
		object := map[string]meta.Object{
			"v1 Service": new(core.Service), "v1 Pod": new(core.Pod), "v1 PersistentVolumeClaim": new(core.PersistentVolumeClaim),
			"apps/v1 StatefulSet": new(apps.StatefulSet), "apps/v1 Deployment": new(apps.Deployment),
			"batch/v1 CronJob": new(batch.CronJob), "policy/v1 PodDisruptionBudget": new(policy.PodDisruptionBudget),
		}[head.APIVersion+" "+head.Kind]
		if object == nil {
			return nil, fmt.Errorf("unknown kind %v", head)
		}

		faults, err := json.UnmarshalStrict(raw, object)
		if err := errors.Join(append(faults, err)...); err != nil {
			return nil, err
		}
		objects = append(objects, object)
	}
	return objects, nil
}

func manifests(t *testing.T, text string) []meta.Object {
	t.Helper()
	objects, err := decode(text)
	must(t, err)
	return objects
}

func find[T meta.Object](t *testing.T, objects []meta.Object, name string) (found T) {
	t.Helper()
	for _, object := range objects {
		if typed, ok := object.(T); ok && object.GetName() == name {
			return typed
		}
	}
	t.Fatalf("the manifests have no %T %s", found, name)
	return found
}

// portOf returns the number of a container's named port, or 0.
func portOf(container core.Container, port intstr.IntOrString) int32 {
	for _, p := range container.Ports {
		if p.Name == port.StrVal {
			return p.ContainerPort
		}
	}
	return 0
}

func TestMistakesInManifestsAreFound(t *testing.T) {
	text := manifestText(t)
	for right, wrong := range map[string]string{
		"publishNotReadyAddresses:": "publishNotReadyAdresses:",
		"podManagementPolicy:":      "podmanagementpolicy:",
		"replicas: 3":               "replicas: three",
		"  serviceName:":            "  replicas: 1\n  serviceName:",
		"policy/v1":                 "policy/v1beta1",
	} {
		if _, err := decode(strings.Replace(text, right, wrong, 1)); err == nil {
			t.Errorf("a manifest with %q is accepted", wrong)
		}
	}
}

func TestTheManifestsFitTogether(t *testing.T) {
	objects := manifests(t, manifestText(t))
	nodes := find[*apps.StatefulSet](t, objects, "belfry")
	executors := find[*apps.Deployment](t, objects, "belfry-exec")
	headless := find[*core.Service](t, objects, nodes.Spec.ServiceName)
	clients := find[*core.Service](t, objects, "belfry")
	budget := find[*policy.PodDisruptionBudget](t, objects, "belfry")

	selects := func(selector map[string]string, pod core.PodTemplateSpec) bool {
		return labels.SelectorFromSet(selector).Matches(labels.Set(pod.Labels))
	}
	for _, selector := range []map[string]string{nodes.Spec.Selector.MatchLabels, headless.Spec.Selector, clients.Spec.Selector, budget.Spec.Selector.MatchLabels} {
		if !selects(selector, nodes.Spec.Template) || selects(selector, executors.Spec.Template) {
			t.Errorf("%v must select the nodes, and no executor", selector)
		}
	}
	for _, port := range slices.Concat(headless.Spec.Ports, clients.Spec.Ports) {
		if portOf(nodes.Spec.Template.Spec.Containers[0], port.TargetPort) != port.Port {
			t.Errorf("port %s of a Service is not that of the nodes", port.Name)
		}
	}

	hasNodeKeys := func(v core.Volume) bool { return v.Secret != nil && v.Secret.SecretName == "belfry-nodes" }
	for rule, holds := range map[string]bool{
		"the Deployment selects its pods":      selects(executors.Spec.Selector.MatchLabels, executors.Spec.Template),
		"the Service of the nodes is headless": headless.Spec.ClusterIP == core.ClusterIPNone,
		"callers reach only ready nodes":       !clients.Spec.PublishNotReadyAddresses,
		"all nodes start together":             nodes.Spec.PodManagementPolicy == apps.ParallelPodManagement,
		"one node is evicted at a time":        budget.Spec.MaxUnavailable.IntValue() == 1,
		"executors do not get the cluster key": !slices.ContainsFunc(executors.Spec.Template.Spec.Volumes, hasNodeKeys),
		"the names of executors fit":           len(executors.Name+podSuffix) <= 32,
	} {
		if !holds {
			t.Errorf("it is not true that %s", rule)
		}
	}
}

func TestTheRunsOfAnExecutorFitItsMemory(t *testing.T) {
	const defaultMemoryLimit = 512 << 20
	container := find[*apps.Deployment](t, manifests(t, manifestText(t)), "belfry-exec").Spec.Template.Spec.Containers[0]

	var slots int64
	_, value, _ := strings.Cut(strings.Join(container.Args, " "), "--base-slots=")
	if _, err := fmt.Sscan(value, &slots); err != nil {
		t.Fatalf("the executor needs --base-slots, since long runs would fill fixed slots: %v", err)
	}

	limit := container.Resources.Limits.Memory().Value()
	if forRuns := limit * 3 / 4; forRuns < slots*defaultMemoryLimit { // idle workers and the reserve take an eighth each
		t.Errorf("%d runs do not fit the limit of %d bytes", slots, limit)
	}
	if request := container.Resources.Requests.Memory().Value(); request != limit {
		t.Errorf("the executor counts on %d bytes, but requests %d", limit, request)
	}
}

// podSuffix is as long as the longest that a Deployment adds to the names of its pods.
const podSuffix = "-5d8f7c9b6d-x7k2p"
