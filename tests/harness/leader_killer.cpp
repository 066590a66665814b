#include "harness/leader_killer.h"

#include <fmt/format.h>
#include <signal.h>

#include <stdexcept>

#include "harness/connection.h"

namespace aerolith::testing {

LeaderKiller::LeaderKiller(Cluster& cluster, int victim, std::chrono::milliseconds interval)
    : cluster_(cluster), victim_(victim), interval_(interval), thread_([this] { run(); }) {}

LeaderKiller::~LeaderKiller() {
    stop();
}

void LeaderKiller::pause() {
    std::unique_lock lock(mutex_);
    ++pauses_;
    changed_.notify_all();
    changed_.wait(lock, [this] { return !is_acting_; });
}

void LeaderKiller::resume() {
    const std::lock_guard lock(mutex_);
    --pauses_;
    changed_.notify_all();
}

int LeaderKiller::finish() {
    stop();
    if (!failure_.empty()) throw std::runtime_error("failover failed: " + failure_);
    return kills_;
}

void LeaderKiller::stop() {
    {
        const std::lock_guard lock(mutex_);
        is_stopped_ = true;
        changed_.notify_all();
    }
    if (thread_.joinable()) thread_.join();
}

bool LeaderKiller::begin_action_after(std::chrono::milliseconds delay) {
    std::unique_lock lock(mutex_);
    is_acting_ = false;
    changed_.notify_all();
    changed_.wait_for(lock, delay, [this] { return is_stopped_; });
    changed_.wait(lock, [this] { return is_stopped_ || pauses_ == 0; });
    is_acting_ = !is_stopped_;
    return is_acting_;
}

bool LeaderKiller::make_leader() {
    cluster_.expect_running(victim_);
    auto connection = Connection::open(cluster_.conninfo(victim_));
    if (!connection) return false;
    const Answer answer =
        connection->execute(fmt::format("SELECT aerolith.transfer_leadership({})", victim_));
    return answer.ok() && answer.rows[0][0] == "t";
}

void LeaderKiller::kill_and_restart() {
    cluster_.signal(victim_, SIGKILL);
    ++kills_;
    {
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, interval_ / 4, [this] { return is_stopped_ || pauses_ > 0; });
    }
    cluster_.start(victim_);
    cluster_.wait_until_it_answers(victim_);
}

void LeaderKiller::run() {
    try {
        for (std::chrono::milliseconds delay{0}; begin_action_after(delay); delay = interval_) {
            // The cluster may have been restarted between the two actions.
            if (make_leader() && begin_action_after(interval_ / 4) &&
                cluster_.leader(victim_) == victim_)
                kill_and_restart();
        }
    } catch (const std::exception& problem) {
        const std::lock_guard lock(mutex_);
        failure_ = problem.what();
        is_acting_ = false;
        changed_.notify_all();
    }
}

}  // namespace aerolith::testing
