"""A real Kubernetes control plane, and a stand-in for the scheduler, the kubelet and the cluster's DNS."""
import base64
import http.client
import json
import os
import re
import ssl
import subprocess
import threading
import time
import traceback
import urllib.request

from containers import GATEWAY, Container, Dns, Network, folder, run, wait_until

NAMESPACE = "shop"
PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
ZONES = "abc"
CONTROLLERS = ("statefulset,job,garbagecollector,serviceaccount,root-ca-cert-publisher,pvc-protection,endpointslice,"
               "disruption")


class ControlPlane:
    """Starts etcd, the API server and the controller manager, and points kubectl and Helm at them."""

    def __init__(self):
        self.files = files = folder(tokens="admin,admin,1,system:masters\n")
        self.processes, self.local = [], threading.local()
        self.tls = ssl._create_unverified_context()
        run("openssl", "genrsa", "-out", files / "accounts.key")
        self._start("etcd", f"--data-dir={files}/etcd")
        self._start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--cert-dir={files}",
                    "--secure-port=443", f"--advertise-address={GATEWAY}", "--service-cluster-ip-range=10.96.0.0/24",
                    "--authorization-mode=RBAC",
                    f"--token-auth-file={files}/tokens", "--service-account-issuer=https://kubernetes.default.svc",
                    f"--service-account-key-file={files}/accounts.key",
                    f"--service-account-signing-key-file={files}/accounts.key")
        os.environ.update(KUBECONFIG=f"{files}/config", HOME=str(files))
        (files / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test",
                          "cluster": {"server": f"https://{GATEWAY}", "insecure-skip-tls-verify": True}}],
            "users": [{"name": "admin", "user": {"token": "admin"}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin", "namespace": NAMESPACE}}]}))
        wait_until(lambda: run("kubectl", "get", "--raw=/readyz", check=False) == "ok", "the API server", 1)
        self._start("kube-controller-manager", f"--kubeconfig={files}/config", f"--controllers={CONTROLLERS}",
                    "--leader-elect=false", "--secure-port=0", f"--root-ca-file={files}/apiserver.crt")
        self.call("POST", "/api/v1/namespaces", {"metadata": {
            "name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        for zone in ZONES:
            self.call("POST", "/api/v1/nodes", {"metadata": {"name": f"machine-{zone}", "labels": {
                "topology.kubernetes.io/region": "eu", "topology.kubernetes.io/zone": zone}}})

    def _start(self, *command):
        with open(self.files / f"{command[0]}.log", "w") as log:
            self.processes.append(subprocess.Popen(command, stdout=log, stderr=log))

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def call(self, method, path, body=None, may_fail=()):
        """Returns the answer of the API server. Statuses from 400 on are failures, unless they are in `may_fail`."""
        if not hasattr(self.local, "connection"):
            self.local.connection = http.client.HTTPSConnection(GATEWAY, context=self.tls)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": "Bearer admin", "Content-Type": kind}
        try:
            self.local.connection.request(method, path, body and json.dumps(body), headers)
            response = self.local.connection.getresponse()
        except (ConnectionError, ssl.SSLError):  # The server closes idle connections.
            del self.local.connection
            return self.call(method, path, body, may_fail)
        answer = json.load(response)
        assert response.status < 400 or response.status in may_fail, answer
        return answer

    def get(self, path):
        return self.call("GET", f"/api/v1/namespaces/{NAMESPACE}/{path}")


class Kubelet:
    """Runs each pod from the fields that the chart uses. A Service resolves to the addresses of its pods."""

    def __init__(self, api):
        self.api, self.pods, self.volumes, self.ends, self.failure = api, {}, {}, False, None
        self.thread = self.spawn(self._watch)

    def spawn(self, function):
        def guarded():
            try:
                function()
            except Exception:
                if not self.ends:
                    self.failure = traceback.format_exc()
                    print(self.failure)
        thread = threading.Thread(target=guarded, daemon=True)
        thread.start()
        return thread

    def stop(self):
        self.ends = True
        for thread in self.thread, *(pod.thread for pod in self.pods.values()):
            thread.join()

    def pod(self, name):
        """Returns the newest pod of that name."""
        return [pod for pod in list(self.pods.values()) if pod.name.startswith(name)][-1]

    def _watch(self):
        while not self.ends:
            listed = {item["metadata"]["uid"]: item["metadata"] for item in self.api.call("GET", PODS)["items"]}
            for uid, metadata in listed.items():
                if uid not in self.pods:
                    self.pods[uid] = Pod(self, metadata["name"])
            for uid, pod in self.pods.items():
                pod.is_deleted = uid not in listed or "deletionTimestamp" in listed[uid]
            Dns.publish(self._records())
            time.sleep(0.5)

    def _records(self):
        yield "kubernetes.default.svc.cluster.local", GATEWAY
        for part in self.api.call("GET", f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices")["items"]:
            service = f"{part['metadata']['labels']['kubernetes.io/service-name']}.{NAMESPACE}.svc.cluster.local"
            for endpoint in part["endpoints"] or []:
                if endpoint["conditions"]["ready"]:
                    yield service, endpoint["addresses"][0]
                    if "hostname" in endpoint:
                        yield f"{endpoint['hostname']}.{service}", endpoint["addresses"][0]


class Pod:
    """One pod with one container, from its binding to its deletion. Setting `is_held` keeps the container down."""

    def __init__(self, kubelet, name):
        self.kubelet, self.api, self.name = kubelet, kubelet.api, name
        self.is_deleted = self.is_held = False
        self.container = self.reported = None
        self.restarts = 0
        self.thread = kubelet.spawn(self._live)

    def _live(self):
        ordinal = re.search(r"-(\d+)$", self.name)
        self.api.call("POST", f"{PODS}/{self.name}/binding", {
            "metadata": {"name": self.name},
            "target": {"name": f"machine-{ZONES[int(ordinal[1]) % 3 if ordinal else 0]}"}})
        self.object = self.api.get(f"pods/{self.name}")
        self.spec = spec = self.object["spec"]
        self.network = Network()
        self.volumes = {volume["name"]: self._volume(volume) for volume in spec.get("volumes", [])}
        self._report("Pending")
        for container in spec.get("initContainers", []):
            finished = self._start(container)
            assert finished.wait() == 0, finished.log()
            finished.remove()
        (main,) = spec["containers"]
        self.container = self._start(main)
        while not self.is_deleted and not self.kubelet.ends:
            status = self.container.status()
            if status is not None and spec["restartPolicy"] == "Never":
                self._report("Failed" if status else "Succeeded")
            elif status is not None and not self.is_held:
                print(f"restarting {self.name} after status {status}:\n{self.container.log()[-1000:]}")
                self.container.remove()
                self.container, self.restarts = self._start(main), self.restarts + 1
            else:
                self._report("Running", status is None and self.probe("readinessProbe"))
            time.sleep(1)
        if not self.kubelet.ends:
            self._terminate(main)

    def _terminate(self, main):
        if self.container.status() is None and "lifecycle" in main:
            self.container.exec(*main["lifecycle"]["preStop"]["exec"]["command"], check=False)
        self.exit_status = self.container.remove("TERM")
        self._report("Failed" if self.exit_status else "Succeeded")
        self.network.close()
        self.api.call("DELETE", f"{PODS}/{self.name}", may_fail=(404, 409),
                      body={"gracePeriodSeconds": 0, "preconditions": {"uid": self.object["metadata"]["uid"]}})

    def probe(self, kind):
        (main,) = self.spec["containers"]
        if kind not in main:
            return True
        request = main[kind]["httpGet"]
        (port,) = [port["containerPort"] for port in main["ports"] if port["name"] == request["port"]]
        try:
            url = f"http://{self.network.address}:{port}{request['path']}"
            with urllib.request.urlopen(url, timeout=main[kind]["timeoutSeconds"]):
                return True
        except OSError:
            return False

    def _report(self, phase, is_ready=False):
        if self.reported != (phase, is_ready):
            self.reported = phase, is_ready
            ready = {"type": "Ready", "status": str(is_ready),
                     "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}
            self.api.call("PATCH", f"{PODS}/{self.name}/status", may_fail=(404, 409), body={
                "metadata": {"uid": self.object["metadata"]["uid"]},
                "status": {"phase": phase, "podIP": self.network.address, "conditions": [ready]}})

    def _secret(self, name):
        return {key: base64.b64decode(value) for key, value in self.api.get(f"secrets/{name}")["data"].items()}

    def _volume(self, volume):
        if "persistentVolumeClaim" in volume:
            claim = self.api.get(f"persistentvolumeclaims/{volume['persistentVolumeClaim']['claimName']}")
            path = self.kubelet.volumes.setdefault(claim["metadata"]["uid"], folder())
        elif "secret" in volume:
            path = folder(**self._secret(volume["secret"]["secretName"]))
            for file in path.iterdir():
                file.chmod(volume["secret"]["defaultMode"])
                os.chown(file, 0, self.spec["securityContext"]["fsGroup"])
        elif "projected" in volume:
            request = f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts/{self.spec['serviceAccountName']}/token"
            path = folder(token=self.api.call("POST", request, {"spec": {}})["status"]["token"],
                          **self.api.get("configmaps/kube-root-ca.crt")["data"])
        else:
            assert "emptyDir" in volume, volume
            path = folder()
        os.chown(path, 0, self.spec["securityContext"]["fsGroup"])
        path.chmod(0o2775)
        return path

    def _start(self, container):
        env = {}
        for source in container.get("envFrom", []):
            env |= {key: value.decode() for key, value in self._secret(source["secretRef"]["name"]).items()}

        def expand(text):
            return re.sub(r"\$\$|\$\(([^)]*)\)",
                          lambda match: "$" if match[0] == "$$" else env.get(match[1], match[0]), text)

        for variable in container.get("env", []):
            source = variable.get("valueFrom", {})
            if "fieldRef" in source:
                part, field = source["fieldRef"]["fieldPath"].split(".")
                env[variable["name"]] = self.object[part][field]
            elif "secretKeyRef" in source:
                reference = source["secretKeyRef"]
                env[variable["name"]] = self._secret(reference["name"])[reference["key"]].decode()
            else:
                env[variable["name"]] = expand(variable.get("value", ""))
        return Container(*map(expand, container.get("args", [])),
                         entrypoint=list(map(expand, container.get("command", []))),
                         env=env, network=self.network, user=self.spec["securityContext"]["runAsUser"],
                         read_only=container["securityContext"]["readOnlyRootFilesystem"],
                         mounts={mount["mountPath"]: self.volumes[mount["name"]]
                                 for mount in container.get("volumeMounts", [])})
