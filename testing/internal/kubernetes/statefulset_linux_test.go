package kubernetes_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
)

var allNodes = []string{"belfry-0", "belfry-1", "belfry-2"}

const executor = "belfry-exec" + podSuffix

// status has the fields of belfry cluster status that the tests need.
type status struct {
	Leader string
	Nodes  []struct{ Name, Role string }
	Hold   *struct{}
	Stream struct {
		Current int `json:"current_replicas"`
	}
}

func (s status) members() (names []string) {
	for _, node := range s.Nodes {
		names = append(names, node.Name)
	}
	return names
}

func (k *kubelet) status(pod string) (s status) {
	k.t.Helper()
	out := k.run("kubectl exec " + pod + " -- belfry cluster status -o json --data /data/node")
	must(k.t, json.Unmarshal([]byte(out), &s))
	return s
}

// wantMembers checks that the cluster has these members, and is in order.
func (k *kubelet) wantMembers(names ...string) {
	k.t.Helper()
	k.follow("kubectl exec belfry-0 -- belfry cluster status --check --data /data/node")
	if s := k.status("belfry-0"); !slices.Equal(s.members(), names) || s.Stream.Current != 3 || s.Hold != nil {
		k.t.Fatalf("the status is %+v, want the members %v, three copies and no hold", s, names)
	}
}

// install follows the guide. The executor starts before the nodes, and the nodes before their names resolve.
func (k *kubelet) install() {
	k.t.Helper()
	k.follow(
		"belfry cluster secrets --nodes keys/nodes --executors keys/executors",
		"kubectl create secret generic belfry-nodes --from-file keys/nodes",
		"kubectl create secret generic belfry-executors --from-file keys/executors",
	)

	k.isDNSDown = true
	k.startPod(executor, find[*apps.Deployment](k.t, k.objects, "belfry-exec").Spec.Template)
	k.startNodes(allNodes...)
	for _, name := range allNodes {
		k.waitLog(name, "waits to form or join")
	}
	if k.pods[executor].isReady {
		k.t.Error("the executor is ready without a node")
	}

	k.isDNSDown = false
	k.waitReady(allNodes...)
	k.waitReady(executor)

	k.follow(
		"kubectl exec belfry-0 -- belfry user token create admin --name backup --only cluster.backup --data /data/node > token",
		"kubectl create secret generic belfry-backup --from-file token",
	)
	k.run(inGuide(k.t, "kubectl exec belfry-0 -- belfry user token create admin --name laptop --data /data/node") + " > laptop-token")
	k.createFunction("first")
}

// caller returns the beginning of a command line that asks the Service, and verifies its name.
func (k *kubelet) caller() string {
	return fmt.Sprintf(`kubectl exec -i %s -- env BELFRY_TOKEN="$(cat laptop-token)" BELFRY_SERVER=https://belfry.%s.svc:8420 SSL_CERT_FILE=/keys/certificate.pem belfry `, executor, namespace)
}

func (k *kubelet) createFunction(name string) {
	k.t.Helper()
	k.run(`echo 'def execute(current_user, **kwargs): return 6 * 7' | ` + k.caller() + "function create --file - --name " + name + " || " + k.caller() + "function get " + name)
}

func (k *kubelet) runFunction(name string) {
	k.t.Helper()
	if out := k.run(k.caller() + "function run --wait --wait-timeout 20s " + name); !strings.Contains(out, "42") {
		k.t.Fatalf("the run of %s printed %s, want its result", name, out)
	}
}

func (k *kubelet) restartOneByOne() {
	k.t.Helper()
	for _, name := range slices.Backward(allNodes) {
		k.deletePods(name)
		k.startNodes(name)
		k.waitReady(name)
	}
}

func TestAStatefulSetIsFoundedRestartedAndBackedUp(t *testing.T) {
	k := newKubelet(t)
	k.install()
	k.runFunction("first")
	k.wantServiceNames()

	k.restartOneByOne()
	k.wantMembers(allNodes...)
	k.runFunction("first")

	k.wait("the backup's job succeeds", func() (bool, string) {
		job := k.startPod("belfry-backup", find[*batch.CronJob](t, k.objects, "belfry-backup").Spec.JobTemplate.Spec.Template)
		job.mayEnd = true
		<-job.ended
		return job.cmd.ProcessState.Success(), job.log()
	})
	k.run("belfry restore volumes/belfry-backups/belfry-???.tar --data restored")

	if out, _ := k.shell(`grep -rl "$(cat keys/nodes/cluster.key)" secrets/belfry-executors volumes/data-*`); out != "" {
		t.Errorf("the cluster key is in %s", out)
	}

	// The pods that get new keys also get the secrets of functions and webhooks.
	k.run("echo API_KEY=0123456789 > secrets.env; kubectl create secret generic belfry-hooks --from-file secrets.env")
	k.follow("kubectl create secret generic belfry-functions --from-file secrets.env")
	k.objects = manifests(t, strings.ReplaceAll(manifestText(t), "# - --secrets-file", "- --secrets-file"))
	k.run("echo 9876543210 | " + k.caller() + "secret set STORED") // the run below waits if the new keys cannot decrypt it
	k.renewKeys()
	k.run(k.caller() + "function update first --env API_KEY --env STORED")
	k.runFunction("first")

	for _, p := range k.pods {
		if strings.Contains(p.log(), "chmod") {
			t.Errorf("%s complains of a Secret that it cannot change", p.name)
		}
	}
}

func (k *kubelet) renewKeys() {
	k.t.Helper()
	const login = "kubectl exec belfry-0 -- belfry login --data /data/node"
	k.follow(
		"mkdir -m 700 new-keys new-keys/nodes && cp keys/nodes/secrets.key new-keys/nodes/",
		"belfry cluster secrets --nodes new-keys/nodes --executors new-keys/executors",
		login,
		"kubectl exec belfry-0 -- belfry cluster drain",
		"kubectl delete secret belfry-nodes belfry-executors",
		"kubectl create secret generic belfry-nodes --from-file new-keys/nodes",
		"kubectl create secret generic belfry-executors --from-file new-keys/executors",
	)

	k.deletePods(append(allNodes, executor)...)
	k.startNodes(allNodes...)
	k.startPod(executor, find[*apps.Deployment](k.t, k.objects, "belfry-exec").Spec.Template)
	k.waitReady(allNodes...)
	k.follow(login, "kubectl exec belfry-0 -- belfry cluster drain --undo")
}

// wantServiceNames checks the certificate and the allowed hosts under each name that Kubernetes gives the Service.
func (k *kubelet) wantServiceNames() {
	k.t.Helper()
	for _, domain := range []string{"", "." + namespace, "." + namespace + ".svc", "." + namespace + ".svc.cluster.local"} {
		out, err := k.shell(fmt.Sprintf("kubectl exec %s -- curl -sS --fail --cacert /keys/certificate.pem --connect-to ::%s: https://belfry%s:8420/", executor, k.pods["belfry-0"].ip, domain))
		if err != nil {
			k.t.Errorf("belfry%s: %v: %s", domain, err, out)
		}
	}
}

func TestAPodWithAnEmptyVolumeReplacesItsFormerSelf(t *testing.T) {
	k := newKubelet(t)
	k.install()
	lost := k.status("belfry-0").Leader
	others := slices.DeleteFunc(slices.Clone(allNodes), func(name string) bool { return name == lost })
	with := func(name string) []string { return slices.Sorted(slices.Values(append(slices.Clone(others), name))) }

	k.kill(lost)
	k.run("mv volumes/data-" + lost + " former")
	k.startNodes(lost)
	k.waitReady(lost)

	// A ready replacement has its vote and its copies: the cluster can lose another node at once.
	k.kill(others[0])
	k.createFunction("second")
	k.startNodes(others[0])
	k.waitReady(others[0])
	k.wantMembers(with(lost + "-gen2")...)

	// The former volume comes back, and then the newer one, as the guide advises.
	k.deletePods(lost)
	k.run(fmt.Sprintf("mv volumes/data-%[1]s newer; mv former volumes/data-%[1]s", lost))
	k.startNodes(lost)
	k.pods[lost].mayEnd = true
	k.wait("the former self exits", func() (bool, string) { return k.pods[lost].hasEnded(), "" })
	if log := k.pods[lost].log(); !strings.Contains(log, "was removed") {
		t.Fatalf("the former self logged %s, want that it was removed", log)
	}
	k.loseVolumes(lost)
	k.run("mv newer volumes/data-" + lost)
	k.startNodes(lost)
	k.waitReady(lost)

	// The next replacement loses its volume in the middle, and the one after it is killed there.
	k.loseVolumes(lost)
	k.startNodes(lost)
	k.waitAdmitted(lost)
	k.loseVolumes(lost)
	k.startNodes(lost)
	k.waitAdmitted(lost)
	k.kill(lost)
	k.startNodes(lost)
	k.waitReady(lost)
	k.wantMembers(with(lost + "-gen4")...)
	k.runFunction("second")
}

func (k *kubelet) waitAdmitted(name string) {
	k.t.Helper()
	k.wait(name+" is admitted", func() (bool, string) {
		identity, _ := os.ReadFile(filepath.Join(k.dir, "volumes", "data-"+name, "node", "belfry.json"))
		return strings.Contains(string(identity), `"member": true`), string(identity)
	})
}

func TestTheSurvivorIsRestoredOnce(t *testing.T) {
	k := newKubelet(t)
	k.install()

	k.loseVolumes("belfry-0", "belfry-1")
	k.startNodes("belfry-0", "belfry-1")
	for _, name := range allNodes {
		k.run("kubectl exec " + name + " -- belfry cluster status --data /data/node | grep 'run on empty or other data directories'")
	}

	k.deletePods(allNodes...)
	rescue := find[*core.Pod](t, k.objects, "belfry-rescue")
	k.startPod(rescue.Name, core.PodTemplateSpec{Spec: rescue.Spec})
	k.follow("kubectl exec belfry-rescue -- belfry backup - --data /data/node > survivor.tar")
	k.kill(rescue.Name)
	k.run("mv survivor.tar belfry.tar")
	k.follow("belfry backup --check belfry.tar")

	k.objects = manifests(t, strings.ReplaceAll(manifestText(t), "# - --restore", "- --restore"))
	k.follow("kubectl delete pvc data-belfry-0 data-belfry-1 data-belfry-2")
	k.startNodes(allNodes...)
	k.waitLog("belfry-0", "waits for the backup")
	k.follow("kubectl exec -i belfry-0 -- sh -c 'cat > /data/restore.part && mv /data/restore.part /data/restore.tar' < belfry.tar")
	k.waitReady(allNodes...)
	if k.status("belfry-1").Hold == nil {
		t.Fatal("the restored cluster does not hold")
	}
	k.follow("kubectl exec belfry-0 -- belfry login --data /data/node", "kubectl exec belfry-0 -- belfry cluster resume --overdue run")
	k.runFunction("first")
	k.createFunction("second")

	// The arguments stay. All pods restart without the file, and then the pod that has restored loses its volume.
	k.follow("kubectl exec belfry-0 -- rm /data/restore.tar")
	k.deletePods(allNodes...)
	k.startNodes(allNodes...)
	k.waitReady(allNodes...)
	k.loseVolumes("belfry-0")
	k.startNodes("belfry-0")
	k.waitReady("belfry-0")

	// Once more, but it has the file, and at first no name resolves.
	k.loseVolumes("belfry-0")
	k.run("mkdir volumes/data-belfry-0; cp belfry.tar volumes/data-belfry-0/restore.tar")
	k.isDNSDown = true
	k.publish(nil)
	k.startNodes("belfry-0")
	k.waitLog("belfry-0", "waits to form or join")
	k.isDNSDown = false
	k.waitReady("belfry-0")

	k.wantMembers("belfry-0-gen3", "belfry-1", "belfry-2")
	k.runFunction("second")
}
