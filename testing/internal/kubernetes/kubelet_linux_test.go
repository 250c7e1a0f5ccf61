package kubernetes_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

const namespace = "prod"

// kubelet runs the pods of the manifests. It works only while the test waits. It is stricter than the real one:
// where that would restart a container, the test fails.
type kubelet struct {
	*machine
	objects []meta.Object
	pods    map[string]*pod
	// isDNSDown keeps new pods out of the hosts file.
	isDNSDown bool
}

type pod struct {
	*container
	template core.PodTemplateSpec
	mayEnd   bool

	hasStarted, isReady bool
	probed              map[*core.Probe]time.Time
	failures            map[*core.Probe]int32 // in a row
}

func newKubelet(t *testing.T) *kubelet {
	t.Helper()
	return &kubelet{machine: newMachine(t), objects: manifests(t, manifestText(t)), pods: map[string]*pod{}}
}

// startNodes starts pods of the StatefulSet.
func (k *kubelet) startNodes(names ...string) {
	k.t.Helper()
	set := find[*apps.StatefulSet](k.t, k.objects, "belfry")
	for _, name := range names {
		template := *set.Spec.Template.DeepCopy()
		for _, claim := range set.Spec.VolumeClaimTemplates {
			source := core.VolumeSource{PersistentVolumeClaim: &core.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + name}}
			template.Spec.Volumes = append(template.Spec.Volumes, core.Volume{Name: claim.Name, VolumeSource: source})
		}
		k.startPod(name, template)
	}
}

func (k *kubelet) startPod(name string, template core.PodTemplateSpec) *pod {
	k.t.Helper()
	spec, security := template.Spec, template.Spec.SecurityContext
	if len(spec.Containers) != 1 || len(spec.InitContainers) > 0 || *security.RunAsUser != imageUser || *security.FSGroup != imageUser {
		k.t.Fatalf("pod %s needs more than this kubelet does", name)
	}
	main := spec.Containers[0]

	var env, references []string
	for _, variable := range main.Env {
		value := k.valueOf(variable, name)
		env = append(env, variable.Name+"="+value)
		references = append(references, "$("+variable.Name+")", value)
	}

	line := slices.Concat(main.Command, main.Args)
	if main.Command == nil {
		line = slices.Insert(line, 0, "belfry") // the image's entry point
	}
	for n := range line {
		line[n] = strings.NewReplacer(references...).Replace(line[n])
	}

	var mounts []mount
	for _, m := range main.VolumeMounts {
		volume := spec.Volumes[slices.IndexFunc(spec.Volumes, func(v core.Volume) bool { return v.Name == m.Name })]
		mounts = append(mounts, mount{from: k.prepare(volume), to: m.MountPath, readOnly: m.ReadOnly || volume.Secret != nil})
	}

	p := &pod{container: k.start(name, line, env, mounts), template: template, probed: map[*core.Probe]time.Time{}, failures: map[*core.Probe]int32{}}
	k.pods[name] = p
	return p
}

func (k *kubelet) valueOf(variable core.EnvVar, pod string) string {
	switch from := variable.ValueFrom; {
	case from == nil:
		return variable.Value
	case from.SecretKeyRef != nil:
		return readFile(k.t, filepath.Join(k.dir, "secrets", from.SecretKeyRef.Name, from.SecretKeyRef.Key))
	default:
		return map[string]string{"metadata.name": pod, "metadata.namespace": namespace}[from.FieldRef.FieldPath]
	}
}

// prepare returns the directory of a volume. It belongs to root, and fsGroup opens all its files to the pod's group.
func (k *kubelet) prepare(volume core.Volume) string {
	k.t.Helper()
	dir := k.makeDir("volumes", fmt.Sprintf("%s-of-%d", volume.Name, k.started+1))
	script := "chmod 2777 ."
	switch {
	case volume.PersistentVolumeClaim != nil:
		dir = k.makeDir("volumes", volume.PersistentVolumeClaim.ClaimName)
		script = "mkdir -p lost+found; chmod -R g+rwX .; find . -type d -exec chmod g+s {} +"
	case volume.Secret != nil:
		files := "*"
		if items := volume.Secret.Items; items != nil {
			files = items[0].Key
		}
		mode := *cmp.Or(volume.Secret.DefaultMode, new(core.SecretVolumeSourceDefaultMode))
		script = fmt.Sprintf("mkdir ..1; ln -s ..1 ..data; install -m %o ../../secrets/%s/%s ..1; ln -s ..data/* .", mode, volume.Secret.SecretName, files)
		if optional := volume.Secret.Optional; optional != nil && *optional {
			script = fmt.Sprintf("if [ -d ../../secrets/%s ]; then %s; fi", volume.Secret.SecretName, script)
		}
	}

	if out, err := k.shell(fmt.Sprintf("cd '%s'; %s; chgrp -R %d .", dir, script, imageUser)); err != nil {
		k.t.Fatalf("volume %s: %v: %s", volume.Name, err, out)
	}
	return dir
}

// deletePods stops pods at once. Each must end cleanly within its grace period.
func (k *kubelet) deletePods(names ...string) {
	k.t.Helper()
	begun := time.Now()
	for _, name := range names {
		must(k.t, k.pods[name].cmd.Process.Signal(syscall.SIGTERM))
	}

	for _, name := range names {
		p := k.pods[name]
		grace := time.Duration(*p.template.Spec.TerminationGracePeriodSeconds) * time.Second
		select {
		case <-p.ended:
		case <-time.After(grace - time.Since(begun)):
			k.t.Fatalf("%s has not ended within its grace period", name)
		}

		if !p.cmd.ProcessState.Success() {
			k.t.Fatalf("%s has ended with %s", name, p.cmd.ProcessState)
		}
		delete(k.pods, name)
	}
}

func (k *kubelet) kill(names ...string) {
	for _, name := range names {
		_ = k.pods[name].cmd.Process.Kill() // it may have ended by itself
		<-k.pods[name].ended
		delete(k.pods, name)
	}
}

// loseVolumes kills nodes, and gives them empty volumes.
func (k *kubelet) loseVolumes(names ...string) {
	k.kill(names...)
	for _, name := range names {
		must(k.t, os.RemoveAll(filepath.Join(k.dir, "volumes", "data-"+name)))
	}
}

// sync runs the probes that are due, and publishes the addresses of the Services.
func (k *kubelet) sync() {
	k.t.Helper()
	names := map[string][]string{}
	for _, p := range k.pods {
		if p.hasEnded() && !p.mayEnd {
			k.t.Fatalf("%s has ended with %s", p.name, p.cmd.ProcessState)
		}

		k.probeAll(p)
		if found := k.namesOf(p); found != nil {
			names[p.ip] = found
		}
	}

	if !k.isDNSDown {
		k.publish(names)
	}
}

// namesOf returns the names under which a pod of this namespace finds p. A Service resolves to its pods, without a proxy.
func (k *kubelet) namesOf(p *pod) (names []string) {
	for _, object := range k.objects {
		service, ok := object.(*core.Service)
		if !ok || !labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(p.template.Labels)) {
			continue
		}
		if !p.isReady && !service.Spec.PublishNotReadyAddresses {
			continue
		}

		name := service.Name
		if service.Spec.ClusterIP == core.ClusterIPNone {
			name = p.name + "." + name
		}
		names = append(names, name, name+"."+namespace+".svc")
	}
	return names
}

func (k *kubelet) probeAll(p *pod) {
	k.t.Helper()
	main := p.template.Spec.Containers[0]
	if main.LivenessProbe == nil {
		return
	}

	vital := main.LivenessProbe
	if main.StartupProbe == nil {
		p.hasStarted = true
	}
	if !p.hasStarted {
		vital = main.StartupProbe
	}
	if k.probe(p, vital) {
		p.hasStarted = true
	}
	if p.failures[vital] >= vital.FailureThreshold {
		k.t.Fatalf("Kubernetes would kill %s, because %s fails", p.name, vital.HTTPGet.Path)
	}

	if p.hasStarted && k.probe(p, main.ReadinessProbe) {
		p.isReady = true
	}
	if p.failures[main.ReadinessProbe] >= main.ReadinessProbe.FailureThreshold {
		p.isReady = false
	}
}

// probe tells whether a probe was due and has succeeded. Like the real one, it asks the pod's IP address, and verifies no certificate.
func (k *kubelet) probe(p *pod, probe *core.Probe) bool {
	if time.Since(p.probed[probe]) < time.Duration(probe.PeriodSeconds)*time.Second {
		return false
	}
	p.probed[probe] = time.Now()

	get := probe.HTTPGet
	url := fmt.Sprintf("%s://%s:%d%s", cmp.Or(get.Scheme, core.URISchemeHTTP), p.ip, portOf(p.template.Spec.Containers[0], get.Port), get.Path)
	err := exec.Command("nsenter", "--net="+k.hub, "curl", "--noproxy", "*", "--fail", "--insecure", "--max-time", strconv.Itoa(int(probe.TimeoutSeconds)), url).Run()
	if err != nil {
		p.failures[probe]++
		return false
	}

	p.failures[probe] = 0
	return true
}

func (k *kubelet) wait(what string, holds func() (bool, string)) {
	k.t.Helper()
	k.until(what, func() (bool, string) {
		k.sync()
		return holds()
	})
}

func (k *kubelet) waitReady(names ...string) {
	k.t.Helper()
	for _, name := range names {
		k.wait(name+" is ready", func() (bool, string) { return k.pods[name].isReady, "" })
	}
}

func (k *kubelet) waitLog(name, text string) {
	k.t.Helper()
	k.wait(name+" logs "+text, func() (bool, string) { return strings.Contains(k.pods[name].log(), text), "" })
}

// run repeats a line of the operator until it succeeds, since the cluster may still elect.
func (k *kubelet) run(line string) (out string) {
	k.t.Helper()
	k.wait(line+" succeeds", func() (bool, string) {
		var err error
		out, err = k.shell(line)
		return err == nil, out
	})
	return out
}

// follow runs commands of the guide.
func (k *kubelet) follow(lines ...string) {
	k.t.Helper()
	for _, line := range lines {
		k.run(inGuide(k.t, line))
	}
}
