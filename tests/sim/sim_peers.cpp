#include "sim/sim_peers.h"

#include "runtime/fiber.h"

namespace aerolith::sim {

namespace {

constexpr std::chrono::milliseconds kWatch{20};
constexpr std::int64_t kSuspicionNanos = 300'000'000, kSilenceNanos = 400'000'000;

Error gone(const char* why) {
    return Error(SqlState::kConnectionFailure, why);
}

}  // namespace

struct SimPeers::Call {
    Event answered;
    bool finished = false;
    Result<std::string> result = std::string();
    CancelToken cancel;

    void finish(Result<std::string> outcome) {
        if (finished) return;
        finished = true;
        result = std::move(outcome);
        answered.set();
    }
};

class SimPeers::Side final : public PeerNetwork {
  public:
    Side(SimPeers& peers, RaftNode self, bool overlaps_calls)
        : peers_(peers), self_(self), overlaps_calls_(overlaps_calls) {}
    void send(RaftNode to, PeerService service, std::string message) override {
        peers_.send({self_, to}, service, std::move(message));
    }
    Result<std::string> call(RaftNode to, PeerService service, std::string request,
                             Deadline deadline, CancelToken* cancel) override {
        const auto sent = peers_.begin_call({self_, to}, service, std::move(request));
        return peers_.await_call({self_, to}, sent, deadline, cancel);
    }
    std::vector<Result<std::string>> call_all(PeerService service, std::vector<Request> requests,
                                              Deadline deadline, CancelToken* cancel) override {
        if (!overlaps_calls_)
            return PeerNetwork::call_all(service, std::move(requests), deadline, cancel);
        std::vector<std::shared_ptr<Call>> sent;
        for (Request& request : requests)
            sent.push_back(
                peers_.begin_call({self_, request.to}, service, std::move(request.body)));
        std::vector<Result<std::string>> responses;
        for (std::size_t i = 0; i < sent.size(); ++i)
            responses.push_back(
                peers_.await_call({self_, requests[i].to}, sent[i], deadline, cancel));
        return responses;
    }
    void give_up(RaftNode peer, PeerService) override { peers_.give_up({self_, peer}); }
    bool connected(RaftNode peer) const override {
        return peer != self_ && peers_.connected({self_, peer});
    }
    bool is_responsive(RaftNode peer) const override {
        return peer == self_ || peers_.is_responsive({self_, peer});
    }

  private:
    SimPeers& peers_;
    const RaftNode self_;
    const bool overlaps_calls_;
};

SimPeers::SimPeers(SimScheduler& scheduler, Random& random, const SimNetwork& links, RaftNode nodes)
    : scheduler_(scheduler), random_(random), links_(links), at_work_(nodes + 1) {
    for (RaftNode from = 1; from <= nodes; ++from) {
        for (RaftNode to = 1; to <= nodes; ++to)
            if (from != to) connections_[{from, to}];
    }
    watch_ = scheduler.start_service({"peers", {}, kWatch}, [this] {
        watch();
        return false;
    });
}

SimPeers::~SimPeers() = default;

std::unique_ptr<PeerNetwork> SimPeers::network_of(RaftNode node, bool overlaps_calls) {
    return std::make_unique<Side>(*this, node, overlaps_calls);
}

void SimPeers::start(RaftNode node, Handlers handlers) {
    handlers_[node] = std::move(handlers);
}

void SimPeers::stop(RaftNode node) {
    handlers_.erase(node);
    for (auto& [pair, connection] : connections_) {
        if (pair.first == node || pair.second == node) disconnect(pair);
    }
}

void SimPeers::watch() {
    const std::int64_t now = scheduler_.clock().monotonic_nanos();
    for (auto& [pair, connection] : connections_) {
        const bool both_run = handlers_.contains(pair.first) && handlers_.contains(pair.second);
        if (!both_run) continue;
        if (!links_.is_cut(pair.first, pair.second) && !connection.stalled) {
            connection.silent_since = 0;
            if (!connection.up && random_.below(4) == 0) {
                connection.up = true;
                for (const auto& [service, handler] : handlers_[pair.first])
                    handler->link_opened(pair.second);
            }
            if (connection.up) handlers_[pair.second].at(PeerService::kLeader)->heard(pair.first);
        } else if (connection.silent_since == 0) {
            connection.silent_since = now;
        } else if (connection.up && now - connection.silent_since > kSilenceNanos) {
            disconnect(pair);
        }
    }
}

bool SimPeers::is_responsive(const Pair& pair) const {
    const auto found = connections_.find(pair);
    if (found == connections_.end() || !found->second.up) return false;
    const std::int64_t since = found->second.silent_since;
    return since == 0 || scheduler_.clock().monotonic_nanos() - since < kSuspicionNanos;
}

void SimPeers::disconnect(const Pair& pair) {
    Connection& connection = connections_[pair];
    if (!connection.up) return;
    connection.up = connection.stalled = false;
    connection.silent_since = 0;
    ++connection.epoch;
    fail(connection, "lost the connection");
    if (auto handler = handlers_.find(pair.second); handler != handlers_.end())
        handler->second.at(PeerService::kLeader)->disconnected(pair.first);
}

void SimPeers::fail(Connection& connection, const char* why) {
    for (const std::shared_ptr<Call>& call : std::exchange(connection.calls, {})) {
        call->finish(gone(why));
        call->cancel.cancel(CancelReason::kUserRequest);
    }
}

void SimPeers::give_up(const Pair& pair) {
    fail(connections_[pair], "no longer waits");
}

void SimPeers::carry(const Pair& pair, std::int64_t& last, std::function<void()> arrive) {
    const std::int64_t now = scheduler_.clock().monotonic_nanos();
    const NetworkFaults& faults = links_.faults;
    const bool is_spike = faults.spike_millis > 0 && random_.below(faults.spike_millis / 4) == 0;
    const std::uint64_t millis = is_spike ? faults.spike_millis : faults.delay_millis;
    last = std::max(last + 1, now + faults.delay_nanos(random_, millis));
    const std::uint64_t epoch = connections_[pair].epoch;
    scheduler_.schedule_after(std::chrono::nanoseconds(last - now),
                              [this, pair, epoch, arrive = std::move(arrive)]() mutable {
                                  try_to_arrive(pair, epoch, std::move(arrive));
                              });
}

/// What meets a cut is noticed at once, or when the connection has been silent for too long.
void SimPeers::try_to_arrive(const Pair& pair, std::uint64_t epoch, std::function<void()> arrive) {
    Connection& connection = connections_[pair];
    if (!connection.up || connection.epoch != epoch || connection.stalled) return;
    if (!links_.is_cut(pair.first, pair.second)) return arrive();
    if (random_.below(3) == 0) return disconnect(pair);
    connection.stalled = true;
}

void SimPeers::send(const Pair& pair, PeerService service, std::string message) {
    Connection& connection = connections_[pair];
    if (!connection.up) return;
    carry(pair, connection.last_arrival, [this, pair, service, message = std::move(message)] {
        if (intercept &&
            !intercept({Message::Kind::kOneWay, pair.first, pair.second, service, message}))
            return;
        handlers_.at(pair.second).at(service)->received(pair.first, message);
    });
}

void SimPeers::answer(const Pair& pair, PeerService service, const std::shared_ptr<Call>& call,
                      const std::string& request) {
    PeerHandler& handler = *handlers_.at(pair.second).at(service);
    const std::uint64_t epoch = connections_[pair].epoch;
    ++at_work_[pair.second];
    Fiber::start(scheduler_, [this, pair, epoch, service, call, request, &handler] {
        if (intercept)
            intercept({Message::Kind::kRequest, pair.first, pair.second, service, request});
        auto result = std::make_shared<Result<std::string>>(
            handler.called(pair.first, request, call->cancel));
        if (intercept)
            intercept({Message::Kind::kReply, pair.first, pair.second, service, request});
        --at_work_[pair.second];
        Connection& connection = connections_[pair];
        if (!connection.up || connection.epoch != epoch) return;
        carry(pair, connection.last_answer, [this, pair, call, result] {
            std::erase(connections_[pair].calls, call);
            call->finish(std::move(*result));
        });
    });
}

std::shared_ptr<SimPeers::Call> SimPeers::begin_call(const Pair& pair, PeerService service,
                                                     std::string request) {
    Connection& connection = connections_[pair];
    if (!connection.up) return nullptr;
    auto call = std::make_shared<Call>();
    connection.calls.push_back(call);
    carry(pair, connection.last_arrival, [this, pair, service, call, request = std::move(request)] {
        answer(pair, service, call, request);
    });
    return call;
}

Result<std::string> SimPeers::await_call(const Pair& pair, const std::shared_ptr<Call>& call,
                                         Deadline deadline, CancelToken* cancel) {
    if (!call) return gone("is not connected");
    if (call->finished) return std::move(call->result);
    Connection& connection = connections_[pair];
    WaitResult waited = wait(call->answered, deadline, cancel);
    if (waited == WaitResult::kCancelled) {
        carry(pair, connection.last_arrival,
              [call, reason = cancel->reason()] { call->cancel.cancel(reason); });
        waited = wait(call->answered, deadline);
    }
    if (waited == WaitResult::kTimeout) {
        call->cancel.cancel(CancelReason::kUserRequest);
        call->finish(gone("did not answer in time"));
        std::erase(connection.calls, call);
    }
    return std::move(call->result);
}

}  // namespace aerolith::sim
