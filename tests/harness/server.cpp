#include "harness/server.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <sstream>
#include <stdexcept>

#include "harness/cluster.h"
#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/leader_killer.h"

namespace aerolith::testing {
namespace {

namespace fs = std::filesystem;

/// PG_BIN selects another installation of PostgreSQL.
const std::string kPostgresBin =
    std::string(std::getenv("PG_BIN") ? std::getenv("PG_BIN") : "/usr/lib/postgresql/15/bin") + "/";

/// A server started by us as a child process.
class ChildServer : public Server {
  public:
    ChildServer() : port_(free_port()) {}
    ~ChildServer() override { stop(SIGTERM); }

    std::string conninfo() const override {
        return fmt::format("host={} port={} user=postgres dbname=postgres", directory_.path(),
                           port_);
    }

    bool restart(bool kill) override {
        stop(kill ? SIGKILL : SIGTERM);
        start();
        return true;
    }

    bool running() override {
        if (pid_ > 0 && waitpid(pid_, nullptr, WNOHANG) != 0) pid_ = -1;
        return pid_ > 0;
    }

    std::string log_tail() override { return end_of_file(log()); }

  protected:
    virtual std::vector<std::string> command() const = 0;
    virtual bool drops_root() const = 0;
    std::string log() const { return directory_.path() + "/log"; }

    void start() {
        pid_ = spawn(command(), log(), drops_root());
        std::string problem;
        wait_until(
            [&] {
                if (!running())
                    throw std::runtime_error("the server ended at its start:\n" + log_tail());
                return Connection::open(conninfo(), &problem) != nullptr;
            },
            [&] { return "the server does not answer: " + problem + log_tail(); });
    }

    void stop(int how) {
        if (pid_ <= 0) return;
        kill(pid_, how == SIGTERM ? stop_signal_ : how);
        if (eventually([&] { return !running(); })) return;
        kill(pid_, SIGKILL);
        waitpid(pid_, nullptr, 0);
        pid_ = -1;
    }

    TemporaryDirectory directory_;
    int port_;
    pid_t pid_ = -1;
    int stop_signal_ = SIGTERM;
};

class AerolithServer final : public ChildServer {
  public:
    explicit AerolithServer(const ServerChoice& choice) : choice_(choice) { start(); }
    std::string kind() const override { return "aerolith"; }

  private:
    std::vector<std::string> command() const override {
        std::vector<std::string> words{choice_.binary, "start",
                                       "--data-dir",   directory_.path() + "/data",
                                       "--port",       std::to_string(port_),
                                       "--socket-dir", directory_.path()};
        words.insert(words.end(), choice_.options.begin(), choice_.options.end());
        return words;
    }
    bool drops_root() const override { return false; }

    ServerChoice choice_;
};

class PostgresServer final : public ChildServer {
  public:
    PostgresServer() {
        stop_signal_ = SIGINT;  // does not wait for clients to leave
        if (passwd* user = getpwnam("postgres"); user && geteuid() == 0) {
            if (chown(directory_.path().c_str(), user->pw_uid, user->pw_gid) != 0) {
                throw std::runtime_error("cannot give the data directory to the user postgres");
            }
        }
        pid_t initdb = spawn({kPostgresBin + "initdb", "-N", "-U", "postgres", "-A", "trust",
                              "--locale=C", "--encoding=UTF8", "-D", directory_.path() + "/data"},
                             log(), true);
        int status = 0;
        waitpid(initdb, &status, 0);
        if (status != 0) throw std::runtime_error("initdb failed:\n" + log_tail());
        start();
    }
    std::string kind() const override { return "postgresql"; }

  private:
    std::vector<std::string> command() const override {
        return {kPostgresBin + "postgres",
                "-D",
                directory_.path() + "/data",
                "-p",
                std::to_string(port_),
                "-k",
                directory_.path(),
                "-c",
                "listen_addresses=",
                "-c",
                "fsync=off",
                "-c",
                "jit=off",
                "-c",
                "autovacuum=off",
                "-c",
                "timezone=UTC",
                "-c",
                "max_prepared_transactions=10"};
    }
    bool drops_root() const override { return true; }
};

/// A server, or the nodes of a cluster, that another process has started. Connections go to the nodes in turn.
class RunningServer final : public Server {
  public:
    /// `nodes` has one connection string on each line.
    explicit RunningServer(const std::string& nodes) {
        std::istringstream lines(nodes);
        for (std::string line; std::getline(lines, line);) nodes_.push_back(line);
        if (nodes_.empty()) nodes_.emplace_back();
        std::string problem;
        auto connection = Connection::open(nodes_.front(), &problem);
        if (!connection) throw std::runtime_error(problem);
        auto answer = connection->execute("SELECT version()");
        if (!answer.ok()) throw std::runtime_error(answer.summary());
        // Ours names PostgreSQL too, as drivers expect.
        bool ours = answer.rows[0][0]->find("erolith") != std::string::npos;
        kind_ = ours ? "aerolith" : "postgresql";
    }
    std::string conninfo() const override { return nodes_[connections_++ % nodes_.size()]; }
    std::string kind() const override { return kind_; }

  private:
    std::vector<std::string> nodes_;
    std::string kind_;
    mutable std::atomic<std::size_t> connections_ = 0;
};

/// Three or six nodes of ours, or four in byzantine mode; every connection goes to another one than that before, but never
/// to one that is killed.
class ClusterServer final : public Server {
  public:
    explicit ClusterServer(const ServerChoice& choice)
        : nodes_(choice.server == "byzantine" ? 4
                 : choice.server == "six"     ? 6
                                              : 3),
          cluster_(choice.binary, nodes_, choice.options, nullptr,
                   choice.server == "byzantine" ? "replication byzantine\n" : ""),
          entrances_(choice.kill_leader > 0 ? nodes_ - 1 : nodes_) {
        if (std::getenv("AEROLITH_COMMIT_GROUPS")) await_balanced_leaders();
        if (choice.kill_leader > 0)
            killer_ = std::make_unique<LeaderKiller>(
                cluster_, nodes_,
                std::chrono::milliseconds(static_cast<long>(choice.kill_leader * 1000)));
    }

    std::string conninfo() const override {
        return cluster_.conninfo(1 + connections_++ % entrances_);
    }
    std::string kind() const override { return "aerolith"; }
    bool restart(bool kill) override {
        if (killer_) killer_->pause();
        for (int node = 1; node <= nodes_; ++node) cluster_.signal(node, kill ? SIGKILL : SIGTERM);
        for (int node = 1; node <= nodes_; ++node) cluster_.start(node);
        for (int node = 1; node <= nodes_; ++node) cluster_.wait_until_it_answers(node);
        if (killer_) killer_->resume();
        return true;
    }
    void keep_leader(bool keep) override {
        if (!killer_ || keep == keeps_leader_) return;
        keeps_leader_ = keep;
        if (keep)
            killer_->pause();
        else
            killer_->resume();
    }
    void finish_failovers() override {
        if (!killer_) return;
        const int kills = killer_->finish();
        fmt::print("the leader was killed {} times\n", kills);
        if (kills == 0)
            throw std::runtime_error(
                "no failover was tested: run more files or lower --kill-leader");
    }
    std::string log_tail() override { return cluster_.log_tail(1); }

  private:
    /// A new cluster transfers the leadership of commit groups, which delays requests.
    void await_balanced_leaders() {
        await(cluster_, 1,
              "SELECT max(led) - min(led) <= 1 AND sum(led) = (SELECT count(*) FROM "
              "aerolith.raft_groups) FROM (SELECT count(g.leader) AS led FROM aerolith.nodes n "
              "LEFT JOIN aerolith.raft_groups g ON g.leader = n.node GROUP BY n.node) AS counts",
              "t");
    }

    const int nodes_;
    Cluster cluster_;
    const int entrances_;
    mutable int connections_ = 0;
    std::unique_ptr<LeaderKiller> killer_;
    bool keeps_leader_ = false;
};

}  // namespace

TemporaryDirectory::TemporaryDirectory() {
    path_ = fs::temp_directory_path() / "aerolith-test-XXXXXX";
    if (!mkdtemp(path_.data())) throw std::runtime_error("mkdtemp failed");
    fs::permissions(path_, fs::perms(0755));
}

TemporaryDirectory::~TemporaryDirectory() {
    if (std::uncaught_exceptions() > 0 && std::getenv("AEROLITH_KEEP")) {
        fmt::print("kept: {}\n", path_);
        return;
    }
    std::error_code ignored;
    fs::remove_all(path_, ignored);
}

std::unique_ptr<Server> start_server(const ServerChoice& choice) {
    if (choice.server == "aerolith") return std::make_unique<AerolithServer>(choice);
    if (choice.server == "cluster" || choice.server == "six" || choice.server == "byzantine")
        return std::make_unique<ClusterServer>(choice);
    if (choice.server == "postgres") return std::make_unique<PostgresServer>();
    return std::make_unique<RunningServer>(choice.server);
}

}  // namespace aerolith::testing
