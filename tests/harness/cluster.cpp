#include "harness/cluster.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

namespace aerolith::testing {

namespace fs = std::filesystem;

Cluster::Cluster(std::string binary, int nodes, std::vector<std::string> options,
                 NodeNetwork* network, std::string configuration)
    : binary_(std::move(binary)),
      options_(std::move(options)),
      network_(network),
      configuration_(std::move(configuration)) {
    for (int i = 0; i < nodes; ++i) nodes_.push_back({free_port(), free_port()});
    run({"cert", "ca", "--out", directory_.path() + "/ca", "--cluster", "test"});
    for (int node = 1; node <= nodes; ++node) prepare(node);
    for (int node = 1; node <= nodes; ++node) start(node);
    for (int node = 1; node <= nodes; ++node) wait_until_it_answers(node);
    // A node answers before it votes, and groups begin with the voters of the moment.
    for (int node = 1; node <= nodes; ++node)
        await(*this, node, "SELECT count(*) FROM aerolith.nodes WHERE role IN ('voter', 'standby')",
              std::to_string(nodes));
    // Nodes join the commit groups later. Until then a group may tolerate no failure.
    for (int node = 1; nodes >= 3 && node <= nodes; ++node)
        await(*this, node,
              "SELECT EXISTS (SELECT FROM aerolith.replicas WHERE consensus_group > 1 GROUP BY "
              "consensus_group HAVING count(*) < 3 OR bool_or(role <> 'voter'))",
              "f");
}

Cluster::~Cluster() {
    for (int node = 1; node <= size(); ++node) signal(node, SIGKILL);
    if (std::uncaught_exceptions() == 0) return;
    for (int node = 1; node <= size(); ++node)
        fmt::print("the log of node {} ends:\n{}\n", node, log_tail(node));
}

std::string Cluster::data(int node) const {
    return fmt::format("{}/node{}", directory_.path(), node);
}

std::string Cluster::conninfo(int node) const {
    return fmt::format("host={} port={} user=postgres dbname=postgres", directory_.path(),
                       nodes_[static_cast<std::size_t>(node - 1)].port);
}

void Cluster::run(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), binary_);
    const std::string log = directory_.path() + "/prepare.log";
    int status = 0;
    waitpid(spawn(arguments, log, false), &status, 0);
    if (status != 0)
        throw std::runtime_error(fmt::format("{} failed:\n{}", arguments[1], end_of_file(log)));
}

std::string Cluster::address(int node) const {
    return fmt::format("{}:{}", network_ ? network_->address(node) : "127.0.0.1",
                       nodes_[static_cast<std::size_t>(node - 1)].peer_port);
}

void Cluster::prepare(int node, int told_of) {
    if (network_) network_->add(node);
    const std::string folder = data(node) + "/cluster";
    fs::create_directories(folder);
    run({"cert", "node", "--ca", directory_.path() + "/ca", "--node", std::to_string(node), "--out",
         folder});
    std::ofstream file(folder + "/node.conf");
    file << "cluster test\nnode " << node << "\n"
         << (node == 1 ? "founder yes\n" : "") << configuration_;
    for (int other = 1; other <= size(); ++other) {
        if (told_of != 0 && other != node && other != told_of) continue;
        file << (other == node ? "listen" : fmt::format("peer {}", other)) << " " << address(other)
             << "\n";
    }
}

int Cluster::add_node(int told_of) {
    nodes_.push_back({free_port(), free_port()});
    prepare(size(), told_of);
    start(size());
    if (size() > 4 && configuration_.find("byzantine") != std::string::npos) admit(size());
    wait_until_it_answers(size());
    return size();
}

void Cluster::admit(int node) {
    const auto is_admitted_after_approval_of = [&](int other) {
        const auto connection = Connection::open(conninfo(other));
        if (!connection) return false;
        const Answer proposals = connection->execute(fmt::format(
            "SELECT id FROM aerolith.proposals WHERE change LIKE 'admit node {} %'", node));
        for (const auto& row : proposals.rows)
            (void)connection->execute(fmt::format("SELECT aerolith.approve('{}')", *row[0]));
        return !connection
                    ->execute(fmt::format("SELECT 1 FROM aerolith.nodes WHERE node = {}", node))
                    .rows.empty();
    };
    int other = 0;
    wait_until([&] { return is_admitted_after_approval_of(other++ % (node - 1) + 1); },
               fmt::format("node {} is not admitted", node));
}

void Cluster::add_founder(const std::string& data_directory) {
    fs::rename(data_directory, data(1));
    add_node();
}

void Cluster::start(int node) {
    start(node, {});
}

void Cluster::start(int node, const std::vector<std::string>& options) {
    Node& started = nodes_[static_cast<std::size_t>(node - 1)];
    std::vector<std::string> command =
        network_ ? network_->enter(node) : std::vector<std::string>{};
    for (const std::string& word : {binary_, std::string("start"), std::string("--data-dir"),
                                    data(node), std::string("--port"), std::to_string(started.port),
                                    std::string("--socket-dir"), directory_.path()})
        command.push_back(word);
    command.insert(command.end(), options_.begin(), options_.end());
    command.insert(command.end(), options.begin(), options.end());
    started.process = spawn(command, log(node), false);
}

void Cluster::expect_running(int node) {
    pid_t& process = nodes_[static_cast<std::size_t>(node - 1)].process;
    int status = 0;
    if (waitpid(process, &status, WNOHANG) == 0) return;
    process = -1;
    throw std::runtime_error(
        fmt::format("node {} ended (status {:#x}):\n{}", node, status, log_tail(node)));
}

void Cluster::wait_until_it_answers(int node) {
    std::string problem;
    wait_until(
        [&] {
            expect_running(node);
            return Connection::open(conninfo(node), &problem) != nullptr;
        },
        [&] { return fmt::format("node {} does not answer: {}", node, problem); });
}

void Cluster::signal(int node, int signal) {
    pid_t& process = nodes_[static_cast<std::size_t>(node - 1)].process;
    if (process <= 0) return;
    kill(process, signal);
    // Some threads can still run until the kernel reports that all have stopped.
    siginfo_t stopped;
    if (signal == SIGSTOP)
        waitid(P_PID, static_cast<id_t>(process), &stopped, WSTOPPED | WEXITED | WNOWAIT);
    if (signal != SIGKILL && signal != SIGTERM) return;
    waitpid(process, nullptr, 0);
    process = -1;
}

void Cluster::wait_for_exit(int node) {
    pid_t& process = nodes_[static_cast<std::size_t>(node - 1)].process;
    wait_until([&] { return waitpid(process, nullptr, WNOHANG) != 0; },
               fmt::format("node {} keeps running", node));
    process = -1;
}

void Cluster::wipe(int node) {
    for (const auto& entry : fs::directory_iterator(data(node))) {
        if (entry.path().filename() != "cluster") fs::remove_all(entry.path());
    }
}

int Cluster::leader(int asked) {
    auto connection = Connection::open(conninfo(asked));
    if (!connection) return 0;
    auto answer = connection->execute("SELECT node FROM aerolith.nodes WHERE is_leader");
    return answer.ok() && answer.rows.size() == 1 ? std::stoi(*answer.rows[0][0]) : 0;
}

int Cluster::await_leader(int asked, int other_than) {
    int found = 0;
    wait_until([&] { return (found = leader(asked)) != 0 && found != other_than; },
               [&] { return fmt::format("node {} finds no leader:\n{}", asked, log_tail(asked)); });
    return found;
}

std::string Cluster::log_tail(int node) const {
    return end_of_file(log(node));
}

}  // namespace aerolith::testing
