#include "server/demo/demo_processes.h"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <cstdio>

#include "server/demo/child_process.h"
#include "server/server.h"

namespace aerolith {

namespace {

std::vector<std::string> start_arguments(const DemoCluster& cluster, const DemoNode& node) {
    std::vector<std::string> arguments{"aerolith",     "start",
                                       "--data-dir",   node.data_directory,
                                       "--port",       std::to_string(node.port),
                                       "--http-port",  std::to_string(node.http_port),
                                       "--socket-dir", cluster.socket_directory};
    arguments.insert(arguments.end(), cluster.node_options.begin(), cluster.node_options.end());
    return arguments;
}

/// Supervises the node processes and prints their output.
class DemoRun {
  public:
    explicit DemoRun(const DemoCluster& cluster) : cluster_(cluster) {}
    ~DemoRun() {
        if (signals_ >= 0) close(signals_);
    }

    Status run() {
        watch_signals();
        for (const DemoNode& node : cluster_.nodes)
            children_.push_back({node, TRY(ChildProcess::start(start_arguments(cluster_, node)))});
        while (any_open()) {
            wait();
            take_signals();
            for (Child& child : children_) take_output(child);
            for (Child& child : children_)
                if (child.process.reap()) ended(child);
        }
        if (signals_received_ == 0)
            return Error(SqlState::kSystemError,
                         "all nodes of the demo cluster have exited unexpectedly");
        say("all nodes have stopped");
        return {};
    }

  private:
    struct Child {
        DemoNode node;
        ChildProcess process;
        bool ready = false;
    };

    void watch_signals() {
        sigset_t watched;
        sigemptyset(&watched);
        for (int signal : {SIGINT, SIGTERM, SIGCHLD}) sigaddset(&watched, signal);
        pthread_sigmask(SIG_BLOCK, &watched, nullptr);
        signals_ = signalfd(-1, &watched, SFD_CLOEXEC | SFD_NONBLOCK);
    }

    bool any_open() const {
        return std::any_of(children_.begin(), children_.end(),
                           [](const Child& child) { return child.process.is_running(); });
    }

    void wait() {
        std::vector<pollfd> waited{{signals_, POLLIN, 0}};
        for (const Child& child : children_)
            if (child.process.output() >= 0) waited.push_back({child.process.output(), POLLIN, 0});
        poll(waited.data(), waited.size(), -1);
    }

    void take_signals() {
        signalfd_siginfo info;
        while (read(signals_, &info, sizeof(info)) == sizeof(info)) {
            if (info.ssi_signo == SIGCHLD) continue;
            bool first = signals_received_++ == 0;
            say(first ? "stopping the nodes; Ctrl-C again kills them" : "killing the nodes");
            for (Child& child : children_) child.process.send_signal(first ? SIGINT : SIGKILL);
        }
    }

    void take_output(Child& child) {
        if (child.process.output() < 0) return;
        for (const std::string& line : child.process.read_lines()) {
            fmt::print("node {} | {}\n", child.node.number, line);
            if (!child.ready && line.find(kReadyMark) != std::string::npos) {
                child.ready = true;
                if (std::all_of(children_.begin(), children_.end(),
                                [](const Child& each) { return each.ready; }))
                    say_ready();
            }
        }
        std::fflush(stdout);
    }

    void say_ready() {
        std::string text = "the cluster is ready; connect to any node:";
        for (const DemoNode& node : cluster_.nodes)
            text += fmt::format("\n  node {}: psql -h {} -p {} -U postgres postgres", node.number,
                                cluster_.socket_directory, node.port);
        if (const int port = cluster_.nodes.front().http_port)
            text += fmt::format("\n  console: http://127.0.0.1:{}/", port);
        say(text + "\nCtrl-C stops all nodes");
    }

    void ended(Child& child) {
        take_output(child);
        if (signals_received_ > 0) return;
        say(fmt::format("node {} has exited ({}). To restart it, run:\n  {}", child.node.number,
                        child.process.exit_description(),
                        fmt::join(start_arguments(cluster_, child.node), " ")));
    }

    void say(const std::string& text) {
        fmt::print("{}\n", text);
        std::fflush(stdout);
    }

    const DemoCluster& cluster_;
    std::vector<Child> children_;
    int signals_ = -1;
    int signals_received_ = 0;
};

}  // namespace

Status run_demo_processes(const DemoCluster& cluster) {
    return DemoRun(cluster).run();
}

}  // namespace aerolith
