#include "server/demo/demo_processes.h"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <deque>
#include <fstream>

#include "server/demo/child_process.h"
#include "server/demo/demo_load.h"
#include "server/first_login.h"
#include "server/server.h"

namespace aerolith {

namespace {

std::vector<std::string> start_arguments(const DemoCluster& cluster, const DemoNode& node) {
    std::vector<std::string> arguments{program_invocation_name,
                                       "start",
                                       "--data-dir",
                                       node.data_directory,
                                       "--port",
                                       std::to_string(node.port),
                                       "--http-port",
                                       std::to_string(node.http_port),
                                       "--socket-dir",
                                       cluster.socket_directory};
    arguments.insert(arguments.end(), cluster.node_options.begin(), cluster.node_options.end());
    return arguments;
}

/// Supervises the node processes and stores their output.
class DemoRun {
  public:
    explicit DemoRun(const DemoCluster& cluster) : cluster_(cluster) {}
    ~DemoRun() {
        if (signals_ >= 0) close(signals_);
    }

    Status run() {
        watch_signals();
        umask(0077);  // the logs contain statements
        TRY(publish_local_server(description()));
        say(fmt::format("Starting {} node{}, with data and logs in {}", cluster_.nodes.size(),
                        cluster_.nodes.size() == 1 ? "" : "s", cluster_.directory));
        for (const DemoNode& node : cluster_.nodes)
            children_.push_back({node, TRY(ChildProcess::start(start_arguments(cluster_, node))),
                                 std::ofstream(log_file(node), std::ios::app)});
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
        std::ofstream log;
        std::deque<std::string> last_lines = {};
        bool ready = false;
    };
    static constexpr std::size_t kShownLogLines = 5;

    static std::string log_file(const DemoNode& node) { return node.data_directory + ".log"; }

    LocalServer description() const {
        const DemoNode& first = cluster_.nodes.front();
        LocalServer server{cluster_.directory, first.port, cluster_.socket_directory};
        server.console_url = local_url("127.0.0.1", first.http_port, false);
        server.is_demo = true;
        return server;
    }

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
            if (load_) load_->stop();
            say(first ? "stopping the nodes; Ctrl-C again kills them" : "killing the nodes");
            for (Child& child : children_) child.process.send_signal(first ? SIGINT : SIGKILL);
        }
    }

    void take_output(Child& child) {
        if (child.process.output() < 0) return;
        for (const std::string& line : child.process.read_lines()) {
            child.log << line << '\n';
            child.last_lines.push_back(line);
            if (child.last_lines.size() > kShownLogLines) child.last_lines.pop_front();
            if (!child.ready && line.find(kReadyMark) != std::string::npos) {
                child.ready = true;
                if (std::all_of(children_.begin(), children_.end(),
                                [](const Child& each) { return each.ready; }))
                    say_ready();
            }
        }
        child.log.flush();
    }

    void say_ready() {
        if (signals_received_ > 0) return;
        const DemoNode &first = cluster_.nodes.front(), &last = cluster_.nodes.back();
        // The nodes listen only on the loopback interface, so the password may appear in any output.
        std::string text = login_instructions(description(), first.data_directory,
                                              cluster_.is_password_given, true);
        if (cluster_.nodes.size() > 1)
            text +=
                fmt::format("  Nodes    ports {} to {}; to lose one: {} stop -p {}\n", first.port,
                            last.port, shell_word(program_invocation_name), last.port);
        if (cluster_.load_rate > 0) {
            load_.emplace(cluster_);
            text += fmt::format("  Load     up to {} transactions per second, in the schema demo\n",
                                cluster_.load_rate);
        }
        say("\nAll nodes have started, and the cluster is ready.\n" + text);
    }

    void ended(Child& child) {
        take_output(child);
        if (signals_received_ > 0) return;
        std::vector<std::string> words = start_arguments(cluster_, child.node);
        std::ranges::transform(words, words.begin(), shell_word);
        say(fmt::format("node {} has exited ({}). To restart it, run:\n  {}", child.node.number,
                        child.process.exit_description(), fmt::join(words, " ")));
        if (!child.ready)
            say(fmt::format("It failed to start. {} ends with:\n  {}", log_file(child.node),
                            fmt::join(child.last_lines, "\n  ")));
    }

    void say(const std::string& text) {
        fmt::print("{}\n", text);
        std::fflush(stdout);
    }

    const DemoCluster& cluster_;
    std::optional<DemoLoad> load_;  // destroyed after the nodes, which ends its statements
    std::deque<Child> children_;
    int signals_ = -1;
    int signals_received_ = 0;
};

}  // namespace

Status run_demo_processes(const DemoCluster& cluster) {
    return DemoRun(cluster).run();
}

}  // namespace aerolith
